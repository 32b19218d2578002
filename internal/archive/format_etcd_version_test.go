package archive

import (
	"testing"

	"github.com/quorate/quorate/internal/archive/report"
)

func TestPointMinor(t *testing.T) {
	t.Parallel()
	proof := func(etcd string, revision int64, n int) report.Proof {
		return report.Proof{Etcd: etcd, Revision: revision, At: day(n)}
	}
	for name, tt := range map[string]struct {
		copied string
		proofs []report.Proof
		want   string
	}{
		"no restore test yet":           {"3.6.0", nil, "3.6"},
		"upgraded since the copy":       {"3.6.0", []report.Proof{proof("3.6.18", 10, 3), proof("3.7.5", 20, 4)}, "3.7"},
		"upgraded after the point":      {"3.6.0", []report.Proof{proof("3.7.5", 21, 4)}, "3.6"},
		"upgraded and downgraded again": {"3.6.0", []report.Proof{proof("3.7.5", 15, 3), proof("3.6.18", 20, 4)}, "3.6"},
		"downgraded before the copy":    {"3.6.0", []report.Proof{proof("3.7.5", 5, 1)}, "3.6"},
		"a late test of an older copy":  {"3.7.0", []report.Proof{proof("3.6.18", 5, 3)}, "3.7"},
		"the description is lost":       {"", []report.Proof{proof("3.6.18", 10, 3)}, "3.6"},
		"nothing is recorded":           {},
	} {
		storage := memoryStore{}
		for _, p := range tt.proofs {
			if err := writeJSON(t.Context(), storage, "one/"+proofName(p), p); err != nil {
				t.Fatal(err)
			}
		}
		p := Point{Lineage: Lineage{ID: "one"}, Path: Path{Revision: 20, Full: Full{Revision: 10, Etcd: tt.copied, Taken: day(2)}}}
		for _, proof := range tt.proofs {
			p.index.addMark(proofDir, proofName(proof))
		}
		if got, err := p.Minor(t.Context(), storage); got != tt.want || err != nil {
			t.Errorf("%s: the minor version is %q (%v), want %q", name, got, err, tt.want)
		}
	}
}

package archive

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/internal/archive/report"
)

// The chain must reach as far as the segments hold consecutive revisions.
func TestLineageIndex_SegmentChain(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		var idx LineageIndex
		held := map[int64]bool{}
		for range rapid.IntRange(0, 12).Draw(t, "segments") {
			first := rapid.Int64Range(2, 40).Draw(t, "first")
			s := Segment{First: first, Last: first + rapid.Int64Range(0, 8).Draw(t, "more")}
			idx.Segments = append(idx.Segments, s)
			for r := s.First; r <= s.Last; r++ {
				held[r] = true
			}
		}
		slices.SortStableFunc(idx.Segments, func(a, b Segment) int {
			return cmp.Or(cmp.Compare(a.First, b.First), cmp.Compare(a.Last, b.Last))
		})
		from := rapid.Int64Range(1, 45).Draw(t, "from")
		want := from
		for held[want+1] {
			want++
		}
		chain, last := idx.segmentsAfter(from)
		if last != want {
			t.Fatalf("after %d the chain %v ends with %d, want %d", from, chain, last, want)
		}
		at := from
		for _, s := range chain {
			if s.First > at+1 || s.Last <= at {
				t.Fatalf("after %d the chain %v has a gap, or a needless segment", from, chain)
			}
			at = s.Last
		}
	})
}

func day(n int) time.Time { return time.Date(2026, 1, n, 0, 0, 0, 0, time.UTC) }

// Nothing is deleted until its replacement has passed a restore test.
func TestLineageIndex_Expired(t *testing.T) {
	t.Parallel()
	idx := LineageIndex{
		Fulls: []Full{
			{Revision: 10, Sum: "a", Taken: day(1)}, {Revision: 20, Sum: "b", Taken: day(2)},
			{Revision: 30, Sum: "c", Taken: day(3)}, {Revision: 40, Sum: "d", Taken: day(4)},
		},
		Segments: []Segment{{First: 11, Last: 20}, {First: 21, Last: 30}, {First: 31, Last: 45}},
	}
	proof := func(i int) report.Proof {
		return report.Proof{Full: idx.Fulls[i].Name(), Revision: idx.Fulls[i].Revision}
	}
	for name, tt := range map[string]struct {
		proofs []report.Proof
		begin  time.Time
		kept   []string
		want   []string
	}{
		"no copy is tested":                   {begin: day(9)},
		"the window begins before every copy": {proofs: []report.Proof{proof(1)}, begin: day(1)},
		"the newest tested copy before the window replaces older ones": {
			proofs: []report.Proof{proof(1)}, begin: day(3),
			want: []string{idx.Fulls[0].descriptionName(), idx.Fulls[0].Name(), idx.Segments[0].Name()},
		},
		"a named copy is kept": {
			proofs: []report.Proof{proof(1)}, begin: day(3), kept: []string{idx.Fulls[0].Name()}, want: []string{idx.Segments[0].Name()},
		},
		"an untested copy replaces nothing": {
			proofs: []report.Proof{proof(0), proof(3)}, begin: day(3),
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			idx := idx
			for _, name := range tt.kept {
				idx.Backups = append(idx.Backups, NamedBackup{Full: name})
			}
			if got := idx.expiredObjects(tt.proofs, tt.begin, day(30)); !slices.Equal(got, tt.want) {
				t.Errorf("%v would be deleted, want %v", got, tt.want)
			}
		})
	}
}

func TestSurvey_Bytes(t *testing.T) {
	t.Parallel()
	storage := memoryStore{"log/a": []byte("12345"), "full/b.db.zst": []byte("123"), "lineage.json": []byte("{}")}
	r, err := Survey(t.Context(), storage, report.State{})
	if err != nil {
		t.Fatal(err)
	}
	if r.Bytes != 10 {
		t.Errorf("the store holds %d bytes, want 10", r.Bytes)
	}
}

package quorumloss

import (
	"testing"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

func TestSearchArchives_BackupAtRevision1(t *testing.T) {
	t.Parallel()
	at := func(revision int64) podresult.Fingerprint { return podresult.Fingerprint{Revision: revision} }
	withImage := func(c *state.Cluster) { c.OperatorImage = statetest.OperatorImage }
	for name, tt := range map[string]struct {
		report podresult.DataReport
		holds  bool
	}{
		"no client has written":       {podresult.DataReport{Fingerprint: at(1)}, false},
		"one write":                   {podresult.DataReport{Fingerprint: at(2)}, true},
		"later revisions are damaged": {podresult.DataReport{Fingerprint: at(1), Reached: 90, Incomplete: "damaged"}, true},
		"a rollback undid the writes": {podresult.DataReport{Fingerprint: at(1), Abandoned: "earlier"}, true},
		"it cannot be restored":       {podresult.DataReport{Fingerprint: at(1), Problem: "damaged"}, true},
		"the inspection has failed":   {podresult.DataReport{Fingerprint: at(1), Unknown: "timeout"}, true},
	} {
		c := statetest.Bootstrap(3).With(withImage).Archive("vault", tt.report).Build()
		if got := SearchArchives(c); got.HoldsCluster() != tt.holds {
			t.Errorf("%s: the search is %+v", name, got)
		}
	}
}

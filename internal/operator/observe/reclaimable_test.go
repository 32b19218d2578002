package observe

import (
	"errors"
	"testing"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

func TestFindReclaimableHistory(t *testing.T) {
	o, c, lost := &Observer{}, statetest.Formed(1).Build(), errors.New("lost")
	for _, step := range []struct {
		name            string
		unsampled       bool
		cluster         uint64
		inUse, revision int64
		etcd            compactable
		reclaimable     bool
		mark            int64
	}{
		{name: "what fills it is unknown", unsampled: true, inUse: 800, revision: 5000},
		{name: "it has room", inUse: 690, revision: 900, reclaimable: true},
		{name: "keepRevisions would keep most of it", inUse: 700, revision: 1300},
		{name: "etcd does not answer", inUse: 750, revision: 1400, etcd: compactable{err: lost}},
		{name: "it has enough history", inUse: 750, revision: 1400, reclaimable: true, mark: 1400},
		{name: "the mark stays", inUse: 850, revision: 2000, reclaimable: true, mark: 1400},
		{name: "also after a failure", inUse: 850, revision: 2100, etcd: compactable{err: lost}, reclaimable: true, mark: 1400},
		{name: "a client compacts", inUse: 800, revision: 3000, etcd: compactable{compacted: 1400}, reclaimable: true, mark: 3000},
		{name: "it leaves little", inUse: 800, revision: 3100, etcd: compactable{compacted: 3000}},
		{name: "it has stopped", inUse: 850, revision: 5000, etcd: compactable{compacted: 3000}, reclaimable: true, mark: 5000},
		{name: "the cluster was restored", cluster: 2, inUse: 850, revision: 9000, reclaimable: true, mark: 9000},
	} {
		o.memoryOf(c).currentKeysEstimate.history = !step.unsampled
		m := state.Member{Probe: state.Probe{
			Answered: true, ClusterID: step.cluster, Revision: step.revision, Quota: 1000, DBSizeInUse: step.inUse,
		}}
		var h state.RevisionHistory
		o.findReclaimableHistory(t.Context(), c, step.etcd, m, &h)
		if h.Reclaimable != step.reclaimable || h.Mark != step.mark {
			t.Errorf("%s: got %+v, want the mark %d, and reclaimable: %t", step.name, h, step.mark, step.reclaimable)
		}
	}
}

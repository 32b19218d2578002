package plan

import (
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// memoryRoom warns about a memory limit that leaves the database too little room. etcd maps the whole file.
func memoryRoom(c *state.Cluster, report reporter) {
	tight := func(m state.Member) bool {
		return m.Probe.Answered && m.Pod.Memory.Limit > 0 && m.Probe.DBSizeInUse > m.Pod.Memory.Limit/2
	}
	if slices.ContainsFunc(c.Members, tight) {
		report(reasons.Note(v1alpha1.ReasonAsSpecified, "the database takes more than half of the members' memory limit, "+
			"which invites OOM kills").Suggest(reasons.DoubleMemoryLimit))
	}
}

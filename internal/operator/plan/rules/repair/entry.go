package repair

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// maxApplyGap is how far a member's applied index may trail the committed one before the member refuses proposals
// (server/etcdserver/v3_server.go, maxGapBetweenApplyAndCommitIndex).
const maxApplyGap = 5000

// AdvanceAppliedIndex adds a raft entry while a member runs but does not answer. A member does not update its applied
// index when it receives a snapshot, only when it applies an entry (server/etcdserver/server.go, applySnapshot). Until
// then it refuses its own proposal to announce itself, and so does not serve. If no client writes, that never ends.
func AdvanceAppliedIndex(w *planner.Planner) {
	c := w.Cluster
	isSilent := func(m state.Member) bool { return m.Pod != nil && !m.Pod.Terminating && m.Probe.Err != "" }
	if !c.Etcd.Serving || !slices.ContainsFunc(c.Members, isSilent) {
		return
	}
	// The silent member votes, so the cluster can serve although too few voters answer to agree on a leader.
	var through uint64
	for _, m := range c.Voters() {
		canPropose := c.RespondsAsItself(m) && m.Probe.Leader != 0 && m.Probe.Committed > maxApplyGap
		if canPropose && (through == 0 || m.ID == c.Etcd.Leader) {
			through = m.ID
		}
	}
	if through != 0 {
		w.Ensure(steps.AddRaftEntry{Through: through})
	}
}

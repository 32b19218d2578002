package plan

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/state"
)

// mostAvoided is how many voters may be out of the Services.
//
// Invariant: they are no majority, also after a scale-down. So every quorum includes a member that clients can reach.
func mostAvoided(c *state.Cluster) int {
	return quorum.Majority(min(c.VoterCount(), c.Replicas())) - 1
}

// withinBudget reports whether a restart that only moves clients is allowed, given the last one of its kind. A deletion
// that failed does not count.
//
// Invariant: there is at most one of each kind in an hour, also across restarts of the operator.
func withinBudget(c *state.Cluster, m state.Member, last state.Restart) bool {
	return last.Pod == m.Pod.UID || c.Now.Sub(last.At) >= time.Hour
}

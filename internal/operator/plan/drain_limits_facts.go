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

// firstRest is the first wait of a member's backoffs. The next ones are 4, 16 and 24 hours, so each disrupts a member
// at most four times on the first day, and once a day after that.
const firstRest = time.Hour

// withinBudget reports whether the member, which has a Pod, may be disrupted again for the purpose of the backoff.
func withinBudget(c *state.Cluster, m state.Member, b state.Backoff) bool {
	return b.Allows(c.Now, firstRest, string(m.Pod.UID))
}

// restEnds is when that will be, for a message.
func restEnds(b state.Backoff) string { return b.Ends(firstRest).UTC().Format(time.RFC3339) }

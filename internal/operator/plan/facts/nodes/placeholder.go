package nodes

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
)

// ArrivalTime is how long an autoscaler may take to add a node.
const ArrivalTime = 10 * time.Minute

// maxAnswer is how much of the scheduler's message the status quotes. Its end has the cause.
const maxAnswer = 160

// DescribePlaceholder is a sentence about the placeholder Pod that asks for a node for the member's replacement. It is
// empty if there is no such request, or the Pod has found room.
func DescribePlaceholder(c *state.Cluster, m state.Member) string {
	switch p := c.PlaceholderOf(m.Name); {
	case p == nil && c.PlaceholderRefusal != "":
		return "Pod " + jobs.PlaceholderName(m.Name) + ", which would ask for a node, cannot be created: " +
			c.PlaceholderRefusal
	case p == nil, c.PlaceholderReservesNode(p):
		return ""
	case p.Unschedulable != "":
		return "Pod " + p.Pod + " asks for a node, but " + state.Truncate(p.Unschedulable, maxAnswer)
	default:
		return "Pod " + p.Pod + " asks for a node"
	}
}

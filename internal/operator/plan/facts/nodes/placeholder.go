package nodes

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
)

// ArrivalTime is how long an autoscaler may take to add a node.
const ArrivalTime = 10 * time.Minute

// maxAnswer is how much of a message from Kubernetes a wait quotes. Its end has the cause.
const maxAnswer = 160

// DescribePlaceholder is a sentence about the member's request for a node; empty if it has none that is open.
func DescribePlaceholder(c *state.Cluster, m state.Member) string {
	switch p := c.PlaceholderOf(m.Name); {
	case p == nil && c.PlaceholderRefusal != "":
		return "Pod " + jobs.PlaceholderName(m.Name) + ", which would ask for a node, cannot be created: " +
			QuoteAnswer(c.PlaceholderRefusal)
	case p == nil, c.HoldsRoom(p):
		return ""
	case p.Unschedulable != "":
		return "Pod " + p.Pod + " asks for a node, but " + QuoteAnswer(p.Unschedulable)
	default:
		return "Pod " + p.Pod + " asks for a node"
	}
}

// QuoteAnswer shortens a message from Kubernetes for a wait.
func QuoteAnswer(answer string) string { return state.Truncate(answer, maxAnswer) }

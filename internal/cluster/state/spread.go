package state

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/quorum"
)

// Crowded is the node that runs so many voters that its loss alone costs the majority. It is empty when there is none,
// and with fewer than three voters, where this cannot be avoided.
func (c *Cluster) Crowded() string {
	var nodes []string
	for _, m := range c.Voters() {
		if m.Pod != nil {
			nodes = append(nodes, m.Pod.Node)
		}
	}
	for _, node := range nodes {
		others := slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return n == node })
		if node != "" && len(nodes) > 2 && len(others) < quorum.Majority(len(nodes)) {
			return node
		}
	}
	return ""
}

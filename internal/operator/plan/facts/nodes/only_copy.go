package nodes

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/state"
)

// HasOnlyCopy reports whether the member is the only voter of a cluster of one, and its data cannot leave its node. A
// member on a network disk is better evicted, which lets an autoscaler clear a hung node.
func HasOnlyCopy(c *state.Cluster, m state.Member) bool {
	return c.Formed() && c.Replicas() == 1 && c.VoterCount() == 1 && !m.Learner && (c.Ephemeral() || m.OnLocalVolume())
}

// AnotherVoterHasData reports whether the member's data is known to be on another voter too. Invariant: that takes
// etcd's member list, because during an outage a learner can look like a voter.
func AnotherVoterHasData(c *state.Cluster, m state.Member) bool {
	return c.Etcd.Listed && slices.ContainsFunc(c.HealthyVoters(), func(o state.Member) bool { return o.ID != m.ID })
}

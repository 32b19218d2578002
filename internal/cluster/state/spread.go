package state

import "github.com/quorate/quorate/internal/cluster/quorum"

// spreadOver is how many voters, and how many zones, it takes to survive the loss of any one.
const spreadOver = 3

// NodeName is the node on which the member runs, or last ran; empty if that is not known.
func (m Member) NodeName() string {
	switch {
	case m.Pod != nil && m.Pod.Node != "":
		return m.Pod.Node
	case m.Volume != nil:
		return m.Volume.Node
	default:
		return ""
	}
}

// NodeWithVoterMajority is the node that holds a majority of the voters; empty if none does.
func (c *Cluster) NodeWithVoterMajority() string { return c.placeWithVoterMajority(Member.NodeName) }

// MajorityZone is the zone that holds a majority of the voters; empty if none does.
func (c *Cluster) MajorityZone() string {
	return c.placeWithVoterMajority(func(m Member) string { return c.Nodes[m.NodeName()].Zone })
}

// AvoidableMajorityZone is MajorityZone, unless the nodes have too few zones to avoid that.
func (c *Cluster) AvoidableMajorityZone() string {
	if c.Zones < spreadOver {
		return ""
	}
	return c.MajorityZone()
}

// placeWithVoterMajority returns the node or zone that holds a majority of the voters. It is empty for fewer than three
// voters, which cannot be spread, and for a hibernated cluster.
func (c *Cluster) placeWithVoterMajority(placeOf func(Member) string) string {
	voters := c.Voters()
	if len(voters) < spreadOver || c.Hibernated() {
		return ""
	}
	counts := map[string]int{}
	for _, m := range voters {
		place := placeOf(m)
		counts[place]++
		if counts[place] >= quorum.Majority(len(voters)) {
			return place
		}
	}
	return ""
}

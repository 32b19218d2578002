package state

import (
	"slices"
	"time"
)

// stragglerTime is how long a comparison waits for voters that are still starting, so that one round covers them all.
const stragglerTime = 10 * time.Second

// Uncompared returns the healthy voters whose data has yet to be compared with the other members'.
func (c *Cluster) Uncompared() []Member {
	if len(c.Voters()) < 2 {
		return nil
	}
	return slices.DeleteFunc(c.Voters(), func(m Member) bool { return m.Health != Healthy || !m.Pod.AwaitsComparison })
}

// ToCompare returns the voters whose data must be hashed now, because one of them started without etcd's initial
// corruption check. During a corruption alarm, all members are hashed anyway.
func (c *Cluster) ToCompare() []Member {
	due := func(m Member) bool { return c.AllVotersHealthy() || m.Pod.RunningFor >= stragglerTime }
	if !slices.ContainsFunc(c.Uncompared(), due) || !c.Etcd.Serving || c.DataDiffers() {
		return nil
	}
	healthy := slices.DeleteFunc(c.Voters(), func(m Member) bool { return m.Health != Healthy })
	if len(healthy) < 2 {
		return nil
	}
	return healthy
}

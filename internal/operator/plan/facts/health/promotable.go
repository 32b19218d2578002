package health

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
)

// MayBePromotedAnyMoment reports whether the learner in the Pod is labeled as a voter and may become one at any moment,
// even through a call whose response was lost. etcd does not promote a learner that is down, so such a learner must not
// block a node drain forever.
func MayBePromotedAnyMoment(c *state.Cluster, p *state.Pod) bool {
	if p == nil || !p.Voter {
		return false
	}
	return p.Running || p.Ready || (p.LastExit != nil && c.Now.Sub(p.LastExit.At) < time.Minute)
}

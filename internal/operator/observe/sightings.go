package observe

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/state"
)

// sight is something that was seen. With a time, it is a Pod or node that has not been ready since then, by the clock
// of its kubelet or a controller. Without a time, it is a Pod that exists or a node that does not.
type sight struct {
	pod   types.UID
	node  string
	since int64
	// ready makes it a ready Pod whose container started at that time.
	ready bool
}

// sightings are when this operator first saw each sight. How long something has not been ready must not depend on
// differences between clocks, on a clock that is set, or on a machine that was suspended: a member would be given up
// too early. So plans compare times of this process, which have a monotonic reading. Times that were read from
// Kubernetes have none.
type sightings map[sight]time.Time

// apply replaces the Kubernetes timestamps at which Pods and nodes became unready with the times at which the operator
// first saw that. It also fills in when Pods were first seen and became ready, and when nodes disappeared. It returns
// the sightings that still matter.
func (s sightings) apply(c *state.Cluster) sightings {
	kept := sightings{}
	seen := func(u sight) time.Time {
		first, known := s[u]
		if !known {
			first = c.Now
		}
		kept[u] = first
		return first
	}
	notReady := func(u sight, since time.Time) time.Time {
		if since.IsZero() {
			return since
		}
		u.since = since.UnixNano()
		return seen(u)
	}
	for i := range c.Members {
		if p := c.Members[i].Pod; p != nil {
			p.NotReadySince, p.Seen = notReady(sight{pod: p.UID}, p.NotReadySince), seen(sight{pod: p.UID})
			if p.Ready {
				p.ReadySince = seen(sight{pod: p.UID, since: p.RunningSince.Unix(), ready: true})
			}
		}
	}
	for name, n := range c.Nodes {
		n.NotReadySince = notReady(sight{node: name}, n.NotReadySince)
		c.Nodes[name] = n
	}
	for _, name := range nodesOf(c) {
		if _, exists := c.Nodes[name]; c.Nodes != nil && !exists && name != "" {
			if c.GoneSince == nil {
				c.GoneSince = map[string]time.Time{}
			}
			c.GoneSince[name] = seen(sight{node: name})
		}
	}
	return kept
}

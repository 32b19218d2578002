package observe

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/state"
)

// podOrNodeStateKey identifies a state of a Pod or node. If since is set, the object has been unready since then, by
// the clock of its kubelet or a controller. Otherwise the key stands for a Pod that exists or a node that does not.
type podOrNodeStateKey struct {
	// podless is the ID of a member that has no Pod.
	podless uint64
	pod     types.UID
	node    string
	since   int64
	// ready means that the Pod is ready instead, and that since is when its container started.
	ready bool
}

// firstSeenTimes are when this operator process first saw each state of a Pod or node. Clock skew, a clock change or a
// suspended machine must not lengthen the time that something has been unready, or a member would be replaced too
// early. So plans compare this process's times, which are monotonic, unlike the timestamps from Kubernetes.
type firstSeenTimes map[podOrNodeStateKey]time.Time

// recordFirstSeen replaces the Kubernetes timestamps at which Pods and nodes became unready with the times at which the
// operator first saw that. It also fills in when Pods were first seen and became ready, and when nodes disappeared. It
// returns the sightings that still matter.
func (s firstSeenTimes) recordFirstSeen(c *state.Cluster) firstSeenTimes {
	kept := firstSeenTimes{}
	seen := func(u podOrNodeStateKey) time.Time {
		first, known := s[u]
		if !known {
			first = c.Now
		}
		kept[u] = first
		return first
	}
	notReady := func(u podOrNodeStateKey, since time.Time) time.Time {
		if since.IsZero() {
			return since
		}
		u.since = since.UnixNano()
		return seen(u)
	}
	for i := range c.Members {
		if m := &c.Members[i]; m.Pod == nil {
			m.NoPodSince = seen(podOrNodeStateKey{podless: m.ID})
		}
		if p := c.Members[i].Pod; p != nil {
			p.NotReadySince = notReady(podOrNodeStateKey{pod: p.UID}, p.NotReadySince)
			p.Seen = seen(podOrNodeStateKey{pod: p.UID})
			if p.Ready {
				p.ReadySince = seen(podOrNodeStateKey{pod: p.UID, since: p.RunningSince.Unix(), ready: true})
			}
		}
	}
	for name, n := range c.Nodes {
		n.NotReadySince = notReady(podOrNodeStateKey{node: name}, n.NotReadySince)
		c.Nodes[name] = n
	}
	for _, name := range namesOfUsedNodes(c) {
		if _, exists := c.Nodes[name]; c.Nodes != nil && !exists && name != "" {
			if c.GoneSince == nil {
				c.GoneSince = map[string]time.Time{}
			}
			c.GoneSince[name] = seen(podOrNodeStateKey{node: name})
		}
	}
	return kept
}

package controllers

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/memory"
)

const (
	// poll is how long a cluster is left alone when no event comes, plus up to as much again, so that the clusters spread.
	// It is only a safety net: a lost connection to a member wakes the reconciler at once.
	poll = 10 * time.Second
	// restingShare is what each cluster adds to this time for clusters at rest. So many clusters cost no more than some 12
	// looks a second. The time never exceeds restingLimit.
	restingShare = 60 * time.Millisecond
	restingLimit = 2 * time.Minute
	// connectedTime is how long connections to members are kept without a look at the cluster. A lost connection shows at
	// once that a member has died. With hundreds of clusters the connections would take most of the memory, and the
	// kubelet reports the death, too.
	connectedTime = 2 * poll
	// settlingPoll is the shortest time between two looks at a cluster whose etcd has not settled.
	settlingPoll = 500 * time.Millisecond
)

// restingPoll is how long a healthy cluster is left alone, with this number of clusters.
func restingPoll(clusters int) time.Duration {
	least := min(max(poll, time.Duration(clusters)*restingShare), restingLimit)
	return least + rand.N(least) //nolint:gosec // spreads the load, protects nothing
}

// polls say when to look again, because there may be no event. They remember since when etcd has not settled.
type polls struct{ memory.PerCluster[time.Time] }

// after is the time until the next look at a cluster. While etcd settles, it is a quarter of the time that has passed
// since it began. So a member that comes back is seen soon, and a member that never does is asked less and less often.
// The time is never shorter than this look has taken, so that slow members leave time for other clusters. The count
// starts again when something was done or a member has started.
func (p *polls) after(cluster string, began, now time.Time, settles, news bool) time.Duration {
	usual := poll + rand.N(poll) //nolint:gosec // spreads the load, protects nothing
	if !settles {
		p.Forget(cluster)
		return usual
	}
	since := p.Of(cluster)
	if since.IsZero() || news {
		since = now
		p.Keep(cluster, since)
	}
	return min(usual, max(settlingPoll, now.Sub(began), now.Sub(since)/4))
}

// starting reports whether a member started a moment ago, perhaps by itself.
func starting(c *state.Cluster) bool {
	return slices.ContainsFunc(c.Pods(), func(p state.Pod) bool {
		return p.Running && p.RunningFor >= 0 && p.RunningFor < poll // a node's clock may be ahead
	})
}

// settles reports whether etcd runs and is connected, but is not healthy yet. No event says when a member follows the
// leader, has caught up or answers in time again. No event says that the members have elected a leader.
func settles(c *state.Cluster) bool {
	answers := false
	for _, m := range c.Members {
		if m.Pod == nil || !m.Pod.Running || m.Pod.Terminating {
			continue
		}
		if m.Health != state.Healthy && (m.Probe.Answered || m.Probe.Late) {
			return true
		}
		answers = answers || m.Probe.Answered
	}
	return answers && (!c.Etcd.Listed || !c.Etcd.Serving)
}

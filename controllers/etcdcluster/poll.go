package etcdcluster

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// poll is the interval between reconciles without an event, plus up to 100% jitter. It is only a safety net: a lost
	// connection to a member triggers a reconcile immediately.
	poll = 10 * time.Second
	// busyPoll is the interval while clients write, if there are few clusters. No event shows that a member is slow.
	busyPoll = 3 * time.Second
	// busyShare slows the polling of clusters that clients write to, if the operator manages many clusters: the interval
	// is busyShare times the number of clusters, but at least busyPoll.
	busyShare = 120 * time.Millisecond
	// restingShare is what each cluster beyond fewClusters adds to the interval of idle clusters, which limits the total
	// to between 8 and 14 reconciles per second. The interval never exceeds restingLimit.
	fewClusters  = 200
	restingShare = 80 * time.Millisecond
	restingLimit = 2 * time.Minute
	// connectedTime is how long connections to members stay open between reconciles. A lost connection shows
	// immediately that a member has died. But with hundreds of clusters the connections would use most of the memory,
	// and the kubelet reports a dead member too.
	connectedTime = 2 * poll
	// settlingPoll is the shortest interval between reconciles while etcd is running but not healthy yet (see
	// etcdRunsButIsUnhealthy).
	settlingPoll = 500 * time.Millisecond
)

// idlePollInterval is the interval for a healthy cluster, given the total number of clusters.
func idlePollInterval(clusters int) time.Duration {
	least := min(poll+time.Duration(max(0, clusters-fewClusters))*restingShare, restingLimit)
	return least + rand.N(least)
}

// pollSchedule times the periodic reconciles of one cluster, which run when no watch event arrives. Its field since is
// when etcd was first seen running but not healthy, such as during an election, when the operator polls faster.
type pollSchedule struct{ since time.Time }

// nextDelay returns the time until the next periodic reconcile. While etcd is running but not healthy (the argument
// settles), the delay is a quarter of the time that etcd has been in that state. So a member that recovers is noticed
// soon, and a dead member is probed less and less often. The delay is never shorter than this reconcile took, so that
// slow members leave time for other clusters. The argument news resets this backoff, after a step, or when a member
// starts.
func (p *pollSchedule) nextDelay(began, now time.Time, settles, news bool) time.Duration {
	usual := poll + rand.N(poll)
	if !settles {
		p.since = time.Time{}
		return usual
	}
	if p.since.IsZero() || news {
		p.since = now
	}
	return min(usual, max(settlingPoll, now.Sub(began), now.Sub(p.since)/4))
}

// memberJustStarted reports whether a member has just started, with or without the operator.
func memberJustStarted(c *state.Cluster) bool {
	return slices.ContainsFunc(c.Pods(), func(p state.Pod) bool {
		return p.Running && p.RunningFor >= 0 && p.RunningFor < poll // a node's clock may be ahead
	})
}

// etcdRunsButIsUnhealthy reports whether etcd is running and connected, but not healthy yet. No event announces that a
// leader was elected, or that a member follows it, has caught up or responds in time again.
func etcdRunsButIsUnhealthy(c *state.Cluster) bool {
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

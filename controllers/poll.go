package controllers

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
	// busyShare is multiplied by the number of clusters. The product replaces busyPoll if it is longer.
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
	// settlingPoll is the shortest interval between reconciles while etcd is running but not healthy yet (see isSettling).
	settlingPoll = 500 * time.Millisecond
)

// restingPoll is the interval for a healthy cluster, given the total number of clusters.
func restingPoll(clusters int) time.Duration {
	least := min(poll+time.Duration(max(0, clusters-fewClusters))*restingShare, restingLimit)
	return least + rand.N(least)
}

// polls schedules the reconciles that no event triggers. It remembers since when etcd has been settling: running, but
// not healthy yet.
type polls struct{ since time.Time }

// after returns the time until the next reconcile. While etcd is running but not healthy yet (settles), that is a
// quarter of the time that it has been so, so a member that recovers is noticed soon, and a dead member is probed less
// and less often. It is never shorter than this reconcile took, so that slow members leave time for other clusters. The
// argument news resets this backoff, after a step, or when a member starts.
func (p *polls) after(began, now time.Time, settles, news bool) time.Duration {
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

// isSettling reports whether etcd is running and connected, but not healthy yet. No event announces that a leader was
// elected, or that a member follows it, has caught up or responds in time again.
func isSettling(c *state.Cluster) bool {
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

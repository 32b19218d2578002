// Package traffic says which members should get no clients, because they are stopping or slow.
package traffic

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/state"
)

// A member is drained before it stops: it gives up the leadership, leaves the Services, and only then does etcd close
// its connections. The Pod's preStop hook provides the time (state.Pod.Drains), also for an eviction.

// AboutToStop reports whether the kubelet has been asked to stop the member's etcd, and it should get no new clients.
// Services fall back to terminating Pods when no other is ready. A connection to a Pod whose network is
// being removed gets no answer, and gRPC waits 20 s for one. A single member that restarts in place keeps its address.
func AboutToStop(c *state.Cluster, m state.Member) bool {
	return m.Pod != nil && m.Pod.Drains && (m.Pod.Terminating || (m.RunsOldImage() && c.VoterCount() > 1))
}

// OutOfServices reports whether the operator keeps new clients from the member's Pod.
func OutOfServices(m state.Member) bool { return m.Pod != nil && (m.Avoided || m.Pod.Withdrawn) }

// OthersTakeClients reports whether the Services have a ready voter besides the member, which is not about to stop.
func OthersTakeClients(c *state.Cluster, m state.Member) bool {
	return slices.ContainsFunc(c.Voters(), func(other state.Member) bool {
		p := other.Pod
		return other.ID != m.ID && p != nil && p.Voter && p.Ready && !p.Terminating && !OutOfServices(other) &&
			!AboutToStop(c, other)
	})
}

// MayLeaveServices reports whether a serving voter may be taken out of the client Services: other voters can take its
// clients, and the PDB would still cover its Pod.
func MayLeaveServices(c *state.Cluster, m state.Member) bool {
	return !m.Learner && c.AllVotersHealthy() && m.Pod.Ready && m.Pod.Voter && !m.Pod.Terminating &&
		m.Pod.UID != c.KeptInServices && c.PDB != nil && !c.PDB.VotersOnly && OthersTakeClients(c, m)
}

// proxyLag is the time that proxies and load balancers get to notice that a member has left the Services.
const proxyLag = 2 * time.Second

// WithdrawnForRemoval reports whether the member has left the Services because it will be removed while it runs.
func WithdrawnForRemoval(m state.Member) bool { return m.Pod != nil && !m.Pod.WithdrawnAt.IsZero() }

// RemainingProxyLag is how long a member that has left the Services for its removal may still get new connections. A
// large clock skew causes no wait.
func RemainingProxyLag(c *state.Cluster, m state.Member) time.Duration {
	if !WithdrawnForRemoval(m) || !MayLeaveServices(c, m) {
		return 0
	}
	return proxyLag - c.Now.Sub(m.Pod.WithdrawnAt).Abs()
}

// StoppedForRemoval reports whether the voter is marked for removal, and its Pod is terminating or gone.
func StoppedForRemoval(m state.Member) bool {
	return !m.Learner && m.Retiring() && (m.Pod == nil || m.Pod.Terminating)
}

// StillDraining reports whether a voter that was stopped for its removal may still be serving its last requests and
// watches.
func StillDraining(c *state.Cluster, m state.Member) bool {
	return c.VoterCount() > c.Replicas() && StoppedForRemoval(m) && m.Pod != nil && m.Pod.Drains && m.Pod.Running &&
		c.Now.Before(m.Pod.GraceEnds) && VoterPodTerminating(c) && !m.ShutDown
}

// VoterPodTerminating reports whether a voter's Pod is terminating on a node with a working kubelet. The PDB stays
// raised until that Pod is gone. Lowering it immediately could allow an eviction before the disruption controller
// notices the missing Pod.
func VoterPodTerminating(c *state.Cluster) bool {
	return slices.ContainsFunc(c.Voters(), func(m state.Member) bool {
		if m.Pod == nil || !m.Pod.Terminating {
			return false
		}
		n, known := c.Nodes[m.Pod.Node]
		return !known || n.Ready
	})
}

// MaxVotersOutOfServices is how many voters may be out of the Services.
//
// Invariant: those voters are no majority, also after a scale-down. So every quorum includes a member that clients can
// reach.
func MaxVotersOutOfServices(c *state.Cluster) int {
	return quorum.Majority(min(c.VoterCount(), c.Replicas())) - 1
}

// FirstBackoff is the first wait before the operator disrupts a member again for the same purpose, such as a
// defragmentation. The next waits are 4, 16 and 24 hours, so each purpose disrupts a member at most four times on the
// first day, and once a day after that.
const FirstBackoff = time.Hour

// BackoffAllowsDisruption reports whether the member, which has a Pod, may be disrupted again for the purpose of the
// backoff.
func BackoffAllowsDisruption(c *state.Cluster, m state.Member, b state.Backoff) bool {
	return b.Allows(c.Now, FirstBackoff, string(m.Pod.UID))
}

// BackoffEnd returns when the backoff allows the next disruption, formatted for a message.
func BackoffEnd(b state.Backoff) string { return b.DueAt(FirstBackoff).UTC().Format(time.RFC3339) }

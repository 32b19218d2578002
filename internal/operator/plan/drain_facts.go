package plan

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/state"
)

// A member is drained before it stops: it gives up the leadership, leaves the Services, and only then does etcd close
// its connections. The Pod's preStop hook provides the time (state.Pod.Drains), also for an eviction.

// aboutToStop reports whether the kubelet has been asked to stop the member's etcd, and it should get no new clients.
// Services fall back to terminating Pods when no other is ready. A connection to a Pod whose network is
// being removed gets no answer, and gRPC waits 20 s for one. A single member that restarts in place keeps its address.
func aboutToStop(c *state.Cluster, m state.Member) bool {
	return m.Pod != nil && m.Pod.Drains && (m.Pod.Terminating || m.Outlived() && c.VoterCount() > 1)
}

// unsafeForClients reports whether the member is a second leader, or could become one. It keeps its clients only while
// it is part of a majority that has too few other members.
//
// Invariant: no Service leads to a member that is seen to acknowledge writes without the listed majority.
func unsafeForClients(c *state.Cluster, m state.Member) bool {
	if !m.HasStaleVoters() && m.RaftVoters != state.VotersSuspect {
		return false
	}
	if !m.Probe.Answered && m.Pod.Ready {
		return m.Pod.Withdrawn // only the operator may be cut off
	}
	return c.Etcd.Leader == 0 || m.Probe.Leader != c.Etcd.Leader ||
		len(c.HealthyVoters()) >= quorum.Majority(c.VoterCount())
}

// staysAsTerminating reports whether the Services that the member shares with others keep its deleted Pod as a
// terminating endpoint. Some proxies, such as Cilium's, reset the connections to an endpoint that is no longer listed.
//
// Invariant: those Services have another ready Pod, so they do not fall back to this one. Its own Service never has.
func staysAsTerminating(c *state.Cluster, m state.Member) bool {
	return aboutToStop(c, m) && m.Pod.Terminating && slices.ContainsFunc(c.Voters(), func(other state.Member) bool {
		p := other.Pod
		return p != nil && p.Voter && p.Ready && !p.Terminating && !outOfServices(other) && !aboutToStop(c, other)
	})
}

// terminatingSlots are the slots of those members.
func terminatingSlots(c *state.Cluster) (slots []int) {
	for _, m := range c.Voters() {
		if staysAsTerminating(c, m) {
			slots = append(slots, m.Slot)
		}
	}
	return slots
}

// outOfServices reports whether the operator keeps new clients from the member's Pod.
func outOfServices(m state.Member) bool { return m.Pod != nil && (m.Avoided || m.Pod.Withdrawn) }

// stopsBeforeRemoval reports whether a surplus voter is stopped before it is removed. A member that learns of its own
// removal answers nothing for a second, and then exits without finishing its requests (etcd
// server/etcdserver/server.go, stopWithDelay).
//
// Invariant: all voters are healthy, a majority remains without it, it can start again on its volume, and as many
// failures are tolerated as after its removal. That rules out an even number of voters: 3 of 4 have none to spare.
func stopsBeforeRemoval(c *state.Cluster, m state.Member) bool {
	stopped := project(c, quorum.Stop, m.ID)
	removed := project(c, quorum.Remove, m.ID)
	return !m.Learner && c.VoterCount() > c.Replicas() && c.AllVotersHealthy() && m.Pod.Drains &&
		survivesPodDeletion(c, m) && stopped.Allowed && stopped.FailureTolerance() >= removed.FailureTolerance()
}

// stoppedForRemoval reports whether that has happened.
func stoppedForRemoval(m state.Member) bool {
	return !m.Learner && m.Retiring() && (m.Pod == nil || m.Pod.Terminating)
}

// stillDraining reports whether such a member's etcd may still be serving its last requests and watches.
func stillDraining(c *state.Cluster, m state.Member) bool {
	return c.VoterCount() > c.Replicas() && stoppedForRemoval(m) && m.Pod != nil && m.Pod.Drains && m.Pod.Running &&
		c.Now.Before(m.Pod.GraceEnds) && voterPodEnding(c) && !m.ShutDown
}

// What a slow disk copies, and what it deletes, in about a third of a second.
const briefCopy, briefDeletion = 16 << 20, 512 << 20

// restartsBeforeDefragmentation reports whether the member's clients are moved away first. Only a restart closes their
// connections, and that is not worth it for a small database.
func restartsBeforeDefragmentation(c *state.Cluster, m state.Member) bool {
	large := m.Probe.DBSizeInUse > briefCopy || m.Probe.DBSize > briefDeletion
	return large && m.Pod.Drains && !c.Ephemeral() && c.VoterCount() > 1
}

// voterPodEnding reports whether a voter's Pod is terminating on a node with a working kubelet. The PDB stays raised
// until then. Lowering it immediately could allow an eviction before the disruption controller notices the missing Pod.
func voterPodEnding(c *state.Cluster) bool {
	return slices.ContainsFunc(c.Voters(), func(m state.Member) bool {
		if m.Pod == nil || !m.Pod.Terminating {
			return false
		}
		n, known := c.Nodes[m.Pod.Node]
		return !known || n.Ready
	})
}

// servingSince is when a ready member last began to take clients.
func servingSince(m state.Member) time.Time {
	return slices.MaxFunc([]time.Time{m.Pod.ReadySince, m.Defragmentation.Ended}, time.Time.Compare)
}

package state

import (
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/releases"
)

// maxLag is how many committed entries a healthy member may still have to apply. etcd refuses requests at 5000
// (server/etcdserver/v3_server.go, maxGapBetweenApplyAndCommitIndex).
const maxLag = 1000

// noPeerMark is what etcd logs when it has no write-ahead log, and no peer in its list tells it the membership
// (server/etcdserver/bootstrap.go, bootstrapExistingClusterNoWAL). A member that has run before lists only itself
// (Pod.Sealed), so it logs this on an empty volume.
const noPeerMark = "cannot fetch cluster info from peer urls"

// DiffersFromPeers is what etcd logs when it refuses to start because a peer has different data at the same revision,
// regardless of which is correct (server/etcdserver/corrupt.go, InitialCheck).
const DiffersFromPeers = "found data inconsistency with peers"

// wipedExit is longer than a member that has run before takes to find out that its volume is empty.
const wipedExit = 10 * time.Second

// startTime is how long a member that runs but does not respond is described as starting.
const startTime = time.Minute

// AssessMemberHealth fills in the health of every member and the agreed leader, from what the members answered.
func (c *Cluster) AssessMemberHealth() {
	c.Etcd.Leader = c.agreedLeader()
	committed := c.highestCommitIndex()
	for i := range c.Members {
		m := &c.Members[i]
		m.Health, m.Reason = c.judgeHealth(m, committed)
	}
}

func (c *Cluster) judgeHealth(m *Member, committed uint64) (Health, string) {
	switch p := m.Probe; {
	case m.Pod == nil:
		return Unhealthy, "has no Pod"
	case m.Pod.Terminating && m.Retiring():
		return Unhealthy, "is being removed"
	case m.Pod.Preempted:
		return Unhealthy, "was preempted by the scheduler for a Pod with a higher priority"
	case m.Pod.Terminating:
		return Unhealthy, "is stopping"
	case !p.Answered:
		return c.judgeUnresponsiveMember(m)
	case m.IsReboundToOtherPV():
		// Invariant: a member that may have forgotten votes and writes never counts toward a majority.
		return Unhealthy, "is running on data that was restored to a different PersistentVolume"
	case m.RunsOldImage():
		return Unhealthy, "is about to be restarted with etcd " + m.Pod.Version
	case c.runsWrongImage(m):
		return Unhealthy, fmt.Sprintf("runs etcd %s, but spec.version asks for %s", p.Version, m.Pod.Version)
	case p.ClusterID != c.Etcd.ClusterID && c.Etcd.ClusterID != 0:
		return Unhealthy, fmt.Sprintf("reports a different cluster ID (%x)", p.ClusterID)
	case p.MemberID != m.ID:
		return Unhealthy, fmt.Sprintf("reports a different member ID (%x)", p.MemberID)
	case m.HasStaleVoters():
		// Invariant: a member that counts other voters than etcd lists never counts toward a majority.
		return Unhealthy, "has stale raft voters"
	case m.RaftVoters == VotersSuspect:
		return Unhealthy, "applies writes but ignores the leader: it may have stale raft voters"
	default:
		return c.judgeRaftProgress(m, committed)
	}
}

// judgeRaftProgress returns the health of a member that has answered with the expected member and cluster IDs.
func (c *Cluster) judgeRaftProgress(m *Member, committed uint64) (Health, string) {
	switch p := m.Probe; {
	case p.Leader == 0 || p.Leader != c.Etcd.Leader:
		return Unhealthy, "is not following the leader"
	case len(c.filterSeriousErrors(*m)) > 0:
		return Unhealthy, "reports " + strings.TrimSpace(strings.Join(c.filterSeriousErrors(*m), "; "))
	case m.Overloaded():
		return Unhealthy, fmt.Sprintf("is overloaded: more than %d entries wait to be applied", maxLag)
	case p.Applied+maxLag < committed:
		return Unhealthy, "is lagging behind the other members"
	case !m.IsBarredFromEmptyStart():
		return Unhealthy, "has just started"
	case p.Stalled:
		// Invariant: only a voter that takes part in raft counts for the majority that a step must leave.
		return Unhealthy, "follows the leader but does not answer reads: its disk or network may be hung"
	default:
		return Healthy, ""
	}
}

// Overloaded reports whether a member that has been ready receives raft entries faster than it applies them.
func (m Member) Overloaded() bool {
	return m.Probe.Answered && m.Pod.WasReady && m.Probe.Applied+maxLag < m.Probe.Committed
}

// StoppedServing reports whether a process that has served clients is unhealthy, although no one is stopping it.
func (m Member) StoppedServing() bool {
	return m.Health != Healthy && m.IsBarredFromEmptyStart() && m.Pod.WasReady && !m.Pod.Terminating && !m.RunsOldImage()
}

// runsWrongImage reports whether the member runs a different release than its Pod should.
func (c *Cluster) runsWrongImage(m *Member) bool {
	runs := m.Probe.Version
	return m.Probe.Answered && !m.RunsOldImage() &&
		((m.Pod.PatchedContainer != "" && TrimVersionSuffix(runs) != m.Pod.Version) ||
			c.isUnexpectedMinor(runs, m.Pod.Version))
}

// isUnexpectedMinor reports whether a member runs a minor that is neither its Pod's nor the cluster's. An image that
// hides its version must not reach a second member. Once all members run it, nothing is gained by refusing it.
func (c *Cluster) isUnexpectedMinor(runs, wanted string) bool {
	known := c.Etcd.ClusterVersion
	return releases.Minor(runs) != releases.Minor(wanted) && known != "" && known != releases.Minor(runs)
}

// judgeUnresponsiveMember returns the health of a member that does not respond.
func (c *Cluster) judgeUnresponsiveMember(m *Member) (Health, string) {
	switch {
	case m.Defragmentation.Running:
		return Unknown, "is being defragmented"
	case m.Probe.Late && m.Probe.Alive() && m.Process.Busy == "" && (m.Pod.Ready || m.Peer == PeerActive):
		return Unknown, "is running, but its database does not respond in time"
	case m.Pod.Ready && m.Unheard():
		return Unknown, c.describeUnheardMember(m)
	case m.Pod.Ready:
		return Unknown, "is unreachable although its Pod is ready: " + m.Probe.Err
	case m.Peer == PeerActive && m.Process.Busy != "":
		return Unknown, "is " + m.Process.Busy
	case m.Peer == PeerActive && m.Pod.Running:
		return Unknown, "is unreachable, but the leader is connected to it: " + m.Probe.Err
	default:
		return Unhealthy, c.explainUnresponsiveMember(m)
	}
}

// Unreachable reports whether the operator gets no sign of life from the member's Pod. A refused connection is one: the
// node is up, so its kubelet reports the Pod.
func (m Member) Unreachable() bool {
	return !m.Probe.Alive() && !m.Probe.Refused && !m.Defragmentation.Running
}

// Unheard reports whether neither the operator nor the leader hears from the member, as after its node has died.
func (m Member) Unheard() bool { return m.Unreachable() && m.Peer == PeerInactive }

// describeUnheardMember also says what keeps such a member from doing harm while its Pod is still ready.
func (c *Cluster) describeUnheardMember(m *Member) string {
	var safeguards []string
	if m.Pod.Withdrawn {
		safeguards = append(safeguards, "it gets no new clients")
	}
	if c.PDB != nil && c.PDB.MinAvailable >= c.VoterCount() {
		safeguards = append(safeguards, "the PodDisruptionBudget allows no eviction")
	}
	text := "is unreachable although its Pod is ready, and the leader does not hear it either"
	if len(safeguards) > 0 {
		text += ", so " + strings.Join(safeguards, " and ")
	}
	return text
}

// RunsOldImage reports whether the container from before an image change is still running. Its responses prove nothing
// about the new image.
func (m *Member) RunsOldImage() bool {
	return m.Pod != nil && m.Pod.PatchedContainer != "" && m.Pod.ContainerID == m.Pod.PatchedContainer
}

// TrimVersionSuffix is the version without the suffix that a build may add.
func TrimVersionSuffix(version string) string {
	number, _, _ := strings.Cut(version, "+")
	number, _, _ = strings.Cut(number, "-")
	return number
}

// explainUnresponsiveMember says why a member does not respond, based on what Kubernetes reports.
func (c *Cluster) explainUnresponsiveMember(m *Member) string {
	switch {
	case m.FoundVolumeWiped():
		return "refuses to start because its volume was wiped, or lacks the WAL"
	case m.failedCorruptionCheck():
		return "refuses to start because its data differs from a peer's"
	case !m.Pod.Running && c.foundNoPeerToJoin(m):
		return "is waiting to join: no other member was serving at its last attempt"
	case !m.Pod.Running && m.findStartProblem() != nil:
		return "is not running: " + Truncate(m.findStartProblem().Message, maxWaiting)
	case m.Pod.AwaitsDetach:
		return "is waiting for its volume, which is still attached to its previous node (usually for under a minute, " +
			"or 6 to 8 minutes if that node is down or deleted)"
	case m.Pod.Waiting != "":
		return "is not running: " + Truncate(m.Pod.Waiting, maxWaiting)
	case !m.Pod.Running:
		return "is not running yet"
	case m.Pod.WasReady && c.isNodeDown(m.Pod.Node):
		return "is not responding, and its node " + m.Pod.Node + " is not ready"
	case m.Process.Hung():
		return "is hung: etcd does not answer its liveness check"
	case m.Process.Busy != "":
		return "is " + m.Process.Busy
	case m.Pod.WasReady, m.Started && !m.Pod.Loading && m.Pod.RunningFor > startTime:
		return "is running but not responding"
	case m.Pod.LastExit != nil && m.Pod.Restarts > 0:
		return fmt.Sprintf("is not serving (restarted, last exit code %d)", m.Pod.LastExit.Code)
	default:
		return "is not serving yet" + m.Pod.ReadinessBlockerSuffix()
	}
}

// maxWaiting limits the length of a Pod's waiting reason, in bytes, so that the message stays readable.
const maxWaiting = 160

// FoundVolumeWiped reports whether a member that has run before found its volume empty, and refused to start.
func (m *Member) FoundVolumeWiped() bool {
	if m.Pod == nil || !m.Pod.Sealed || m.Pod.LastExit == nil || m.Probe.Answered {
		return false
	}
	// A container that keeps running has found its data. Also, a joining member may have exited with the same message
	// before it was sealed, because no peer responded.
	exits := m.Pod.Restarts
	if !m.Pod.Running {
		exits++
	}
	if m.Pod.Ready || (m.Pod.Running && m.Pod.RunningFor > wipedExit) || exits <= m.Pod.SealedAfter {
		return false
	}
	return strings.Contains(m.Pod.LastExit.Message, noPeerMark)
}

// filterSeriousErrors drops the errors that do not stop a member from serving. Every member reports all active alarms,
// including those about other members.
func (c *Cluster) filterSeriousErrors(m Member) []string {
	var list []string
	for _, e := range m.Probe.Errors {
		if alarm, is := ParseAlarm(e); !is || c.alarmMakesMemberUnhealthy(alarm, m) {
			list = append(list, e)
		}
	}
	return list
}

// agreedLeader is the leader that a majority of the voters names; 0 when there is none.
func (c *Cluster) agreedLeader() uint64 {
	votes, best, leader := map[uint64]int{}, 0, uint64(0)
	for _, m := range c.Members {
		if !c.RespondsAsItself(m) || m.Learner || m.Probe.Leader == 0 {
			continue
		}
		votes[m.Probe.Leader]++
		if n := votes[m.Probe.Leader]; n > best {
			best, leader = n, m.Probe.Leader
		}
	}
	if best < quorum.Majority(c.VoterCount()) {
		return 0
	}
	return leader
}

// RespondsAsItself reports whether the member itself answered, as a member of this cluster.
func (c *Cluster) RespondsAsItself(m Member) bool {
	p := m.Probe
	return p.Answered && p.MemberID == m.ID && (c.Etcd.ClusterID == 0 || p.ClusterID == c.Etcd.ClusterID)
}

func (c *Cluster) highestCommitIndex() uint64 {
	highest := uint64(0)
	for _, m := range c.Members {
		if c.RespondsAsItself(m) {
			highest = max(highest, m.Probe.Committed)
		}
	}
	return highest
}

package health

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/trust"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
)

// WhyLost says why the member will not come back with its data; empty if it may, or if that is not certain yet.
func WhyLost(c *state.Cluster, m state.Member) string {
	l := LossOf(c, m)
	if l.Why == "" || l.Pending(c) || l.WhyUncertain(c, m) != "" {
		return ""
	}
	return l.Why
}

// Loss is why a member does not come back with its data.
type Loss struct {
	// Why is a clause for a message, such as "its PVC was deleted"; empty when there is no loss.
	Why string
	// CountsAt is when the wait for the member ends, and the member counts as lost. Zero means immediately.
	CountsAt time.Time
	// MayReturn means that only the member's node is missing, so its volume is worth keeping.
	MayReturn bool
	// Kept means that the member's volume may return, and the member is not replaced because its replacement could not
	// start.
	Kept bool
	// certain means that the member is lost whether its process runs or not.
	certain bool
	// unconfirmed means that nothing authoritative confirms that the process has stopped.
	unconfirmed bool
}

// Pending reports whether the operator still waits for the member to come back.
func (l Loss) Pending(c *state.Cluster) bool { return c.Now.Before(l.CountsAt) }

// WhyUncertain says why the loss is not sure enough to act on; empty when it is.
func (l Loss) WhyUncertain(c *state.Cluster, m state.Member) string {
	switch {
	case l.certain:
		return ""
	case m.Peer == state.PeerActive:
		return "the leader is connected to it"
	case l.unconfirmed && m.Peer == state.PeerUnknown:
		return "it may still be running, and the leader cannot confirm that it is down" +
			strings.TrimSuffix(": "+state.Truncate(c.Etcd.PeersErr, state.MaxQuoted), ": ")
	case l.Kept && c.ReplacementDryRun.Refuses():
		return "its volume may return"
	case l.Kept:
		return "its volume may return, and a new member could not be scheduled on any node"
	default:
		return ""
	}
}

// LossOf reports whether and why a member is lost. A member that is healthy, or that only the operator cannot reach, is
// never lost unless its data is corrupt. Neither is a member whose Pod can be recreated on its volume.
func LossOf(c *state.Cluster, m state.Member) Loss {
	switch {
	case c.HasForeignObject("Pod", m.Name) ||
		c.HasForeignObject("PersistentVolumeClaim", metadata.VolumeName(c.Object.Name, m.Slot, m.ID)):
		return Loss{}
	case IsCorrupt(c, m):
		return Loss{Why: "its data differs from the majority's", certain: true}
	case m.HasStaleVoters() && mayReplaceForStaleVoters(c, m):
		return Loss{Why: "it has stale raft voters", certain: true}
	case m.Health != state.Unhealthy:
		return Loss{}
	case m.FoundVolumeWiped():
		return Loss{Why: "its data was wiped and it refuses to start empty", certain: true}
	case volumes.WhyPVCOutdated(c, m.Name, m.Volume) != "":
		return Loss{Why: volumes.WhyPVCOutdated(c, m.Name, m.Volume), certain: true}
	case m.IsReboundToOtherPV() && QuorumNeedsRestoredPVs(c):
		return Loss{} // its data is evidence for a recovery
	case m.IsReboundToOtherPV():
		return Loss{Why: "its data was restored to a different PersistentVolume and may be an older copy", certain: true}
	}
	var l Loss
	kinds := []func(*state.Cluster, state.Member) Loss{LossOfStorage, lossByNode, lossByCrashes}
	for _, find := range kinds {
		if l = find(c, m); l.Why != "" {
			break
		}
	}
	if ReplacementRequested(c, m) {
		return lossOnRequest(c, m, l)
	}
	return l
}

// mayReplaceForStaleVoters reports whether replacing a member whose raft state has an outdated list of voters is known
// to be safe, or was requested.
// Invariant: the leader's raft has the listed members, so the new member gets those. And the member's volume is kept,
// because it may have acknowledged writes as a second leader.
func mayReplaceForStaleVoters(c *state.Cluster, m state.Member) bool {
	leader := c.MemberByID(c.Etcd.Leader)
	if leader == nil || leader.HasStaleVoters() {
		return false
	}
	safe := leader.RaftVoters == state.VotersCurrent && !c.Ephemeral()
	return safe || ReplacementRequested(c, m)
}

// lossByCrashes is the loss of a member whose log shows that it crashes on its own data.
func lossByCrashes(c *state.Cluster, m state.Member) Loss {
	if !InCrashLoop(c, m) || !showsBadData(m.Pod.LastExit.Message) {
		return Loss{}
	}
	return Loss{
		Why:      fmt.Sprintf("it keeps crashing on corrupt data (last exit code %d)", m.Pod.LastExit.Code),
		CountsAt: m.Pod.NotReadySince.Add(member.RepairAfter(c.Object)),
	}
}

// RequestPatience is how long a member whose replacement was requested may be unready before it counts as lost. It is
// longer than a restart takes. A member that recovers is relocated instead, which does not reduce redundancy.
const RequestPatience = time.Minute

// lossOnRequest is the loss of an unhealthy member whose replacement was requested. The request makes the loss certain.
// found is the loss that was detected without the request, if any.
func lossOnRequest(c *state.Cluster, m state.Member, found Loss) Loss {
	l := Loss{Why: cmp.Or(found.Why, "its replacement was requested"), certain: true}
	switch {
	case found.Why != "" && !found.Pending(c):
	case m.Pod == nil && m.Volume != nil && m.Volume.Retired: // it can never be started
	case m.Pod == nil || m.Pod.Ready || IsLoadingData(c, m):
		return found // it is started first, or is serving and its problem may be temporary
	default:
		since := m.Pod.NotReadySince
		if since.IsZero() {
			since = m.Pod.ExpectedToRunSince()
		}
		l.CountsAt = since.Add(RequestPatience)
		if found.Why != "" && found.CountsAt.Before(l.CountsAt) {
			l.CountsAt = found.CountsAt
		}
	}
	return l
}

// ReplacementRequested reports whether the annotation that requests a replacement names this member's ID. The new
// member has a different ID, so a request applies only once.
func ReplacementRequested(c *state.Cluster, m state.Member) bool {
	id, err := metadata.ParseID(c.Object.Annotations[v1alpha1.AnnotationReplaceMember])
	return err == nil && id != 0 && id == m.ID
}

// IsReplaceable reports whether a lost member may be replaced, automatically or on request. A member that never served
// has nothing to lose.
func IsReplaceable(c *state.Cluster, m state.Member) bool {
	return member.RepairsAutomatically(c.Object) || !m.Started || ReplacementRequested(c, m)
}

// loadingGrace is how long a kubelet may take to stop a container that failed its startup probe.
const loadingGrace = 5 * time.Minute

// IsLoadingData reports whether the member's etcd is still loading its data. That excludes an etcd that has failed to
// finish in several starts, and an etcd that its kubelet should have restarted by now, whose disk may be hung.
func IsLoadingData(c *state.Cluster, m state.Member) bool {
	p := m.Pod
	if p == nil || !p.Loading || p.Terminating || p.Restarts >= CrashLoopRestarts ||
		p.RunningFor > member.StartupTime+loadingGrace {
		return false
	}
	n, exists := c.Nodes[p.Node]
	return !exists || n.Ready
}

// DataMissing reports whether the member has no PVC or, with ephemeral storage, no Pod. Either that object was never
// created, or the data is lost.
func DataMissing(c *state.Cluster, m state.Member) bool {
	if c.Ephemeral() {
		return m.Pod == nil
	}
	return m.Volume == nil
}

// WhyLostIfPodStops says why a running member would be lost when its Pod stops; empty if it would not.
func WhyLostIfPodStops(c *state.Cluster, m state.Member) string {
	switch {
	case m.Volume != nil:
		return m.Volume.WhyAtRisk()
	case c.Ephemeral() ||
		c.HasForeignObject("PersistentVolumeClaim", metadata.VolumeName(c.Object.Name, m.Slot, m.ID)):
		return ""
	default:
		return "its PVC was deleted"
	}
}

// LossOfStorage is the loss of a member whose storage was deleted, or will be deleted with the last Pod that uses it.
func LossOfStorage(c *state.Cluster, m state.Member) Loss {
	switch {
	case c.Ephemeral() && m.Pod == nil && (m.Launched || m.Started):
		return Loss{Why: "its Pod was deleted along with its data", certain: true}
	case c.Ephemeral() && m.Pod != nil && m.Pod.Finished:
		l := Loss{Why: "its Pod has terminated and its data is lost", certain: true}
		if m.Pod.Evicted != "" {
			l.Why = "the kubelet evicted its Pod along with its data (" + m.Pod.Evicted + ")"
		}
		if rest := nodes.RejectedPodRetryIn(c, *m.Pod); rest > 0 {
			l.CountsAt = c.Now.Add(rest)
		}
		return l
	case c.Ephemeral():
		return Loss{}
	case m.Volume == nil && (m.Launched || m.Started):
		return delayLossWhileMounted(c, m, Loss{Why: "its PVC was deleted", certain: true})
	case m.Volume == nil:
		return Loss{}
	case m.Volume.WhyUnusable() != "":
		return delayLossWhileMounted(c, m, Loss{Why: m.Volume.WhyUnusable(), certain: true})
	default:
		// A PersistentVolume that is being deleted remains until its PVC is deleted, so the Pod can be recreated on it.
		return Loss{}
	}
}

// delayLossWhileMounted postpones the loss of a volume while a scheduled Pod uses it. The Pod keeps the volume whatever
// happened to the PVC (the finalizers kubernetes.io/pvc-protection and pv-protection). The member may recover, and is
// then relocated.
func delayLossWhileMounted(c *state.Cluster, m state.Member, l Loss) Loss {
	p := m.Pod
	switch {
	case p == nil || p.Node == "" || p.Finished || nodes.IsDeleted(c, p.Node):
		return l
	case p.Terminating || p.NotReadySince.IsZero():
		return Loss{}
	default:
		l.CountsAt = p.NotReadySince.Add(member.RepairAfter(c.Object))
		return l
	}
}

// WhyDataLost says why the member's data cannot come back by itself. A PVC that is being deleted keeps its data while a
// scheduled Pod uses it. This is stricter than WhyLost, which decides about a replacement, because a node that is not
// ready may come back.
func WhyDataLost(c *state.Cluster, m state.Member) string {
	if c.HasForeignObject("Pod", m.Name) ||
		c.HasForeignObject("PersistentVolumeClaim", metadata.VolumeName(c.Object.Name, m.Slot, m.ID)) {
		return ""
	}
	if m.FoundVolumeWiped() {
		return "its data was wiped and it refuses to start empty"
	}
	return WhyStorageLost(c, m)
}

// WhyStorageLost says why the member has no volume left that could be inspected; empty if it has one. A member's own
// report of empty data is not enough: etcd also refuses to start on an intact database if it cannot list its
// write-ahead log.
func WhyStorageLost(c *state.Cluster, m state.Member) string {
	if l := LossOfStorage(c, m); l.Why != "" && l.CountsAt.IsZero() {
		return l.Why
	}
	return WhyNodeWaitExpired(c, m)
}

// WhyNodeWaitExpired says why the member counts as lost if no node can attach its volume, and its Pod has been pending
// for longer than an autoscaler would take to add a node. The result is empty otherwise.
func WhyNodeWaitExpired(c *state.Cluster, m state.Member) string {
	p := m.Pod
	if p == nil || p.Node != "" || c.Now.Sub(p.Created) < member.RepairAfter(c.Object) {
		return ""
	}
	if l := lossByMissingNode(c, m); !l.Pending(c) || !nodes.InMaintenance(c, m) {
		return l.Why
	}
	return ""
}

// NeedsRestartThatLosesData reports whether a member is unreachable until it restarts, but would not come back because
// its volume would be deleted with its Pod. Only an administrator can decide whether the member's data is needed.
func NeedsRestartThatLosesData(c *state.Cluster, m state.Member) bool {
	v := m.Volume
	return !c.Ephemeral() && trust.RejectsOperator(c, m) && (v == nil || v.WhyUnusable() != "" || v.PV.HasNoNodeToAttach())
}

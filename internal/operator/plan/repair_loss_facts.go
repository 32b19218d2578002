package plan

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// lost says why the member is lost; empty if it is not, or if that is not certain yet.
func lost(c *state.Cluster, m state.Member) string {
	l := lossOf(c, m)
	if l.why == "" || l.pending(c) || l.doubt(c, m) != "" {
		return ""
	}
	return l.why
}

// loss is why a member does not come back with its data.
type loss struct {
	// why is a sentence part; empty when there is no loss.
	why string
	// at is when it counts; zero at once.
	at time.Time
	// certain means that it is a loss whether the member's process runs or not.
	certain bool
	// unseen means that nothing authoritative confirms that the process has stopped.
	unseen bool
}

func (l loss) pending(c *state.Cluster) bool { return c.Now.Before(l.at) }

// doubt says why the loss is not sure enough to act on; empty when it is.
func (l loss) doubt(c *state.Cluster, m state.Member) string {
	switch {
	case l.certain:
		return ""
	case m.Peer == state.PeerActive:
		return "the leader is connected to it"
	case l.unseen && m.Peer == state.PeerUnknown:
		return "it may still be running, and the leader cannot confirm that it is down" +
			strings.TrimSuffix(": "+state.Truncate(c.Etcd.PeersErr, maxHeard), ": ")
	default:
		return ""
	}
}

// lossOf reports whether and why a member is lost. A member that is healthy, or that only the operator cannot reach, is
// never lost unless its data is corrupt. Neither is one whose Pod can be recreated on its volume.
func lossOf(c *state.Cluster, m state.Member) loss {
	switch {
	case c.Unusable("Pod", m.Name) || c.Unusable("PersistentVolumeClaim", metadata.VolumeName(c.Object.Name, m.Slot,
		m.ID)):
		return loss{}
	case corrupt(c, m):
		return loss{why: "its data differs from the majority's", certain: true}
	case m.HasStaleVoters() && mayReplaceStale(c, m):
		return loss{why: "it has stale raft voters", certain: true}
	case m.Health != state.Unhealthy:
		return loss{}
	case m.Wiped():
		return loss{why: "its data was wiped and it refuses to start empty", certain: true}
	case outdatedPVC(c, m.Name, m.Volume) != "":
		return loss{why: outdatedPVC(c, m.Name, m.Volume), certain: true}
	case m.Rebound() && dependsOnRebound(c):
		return loss{} // its data is evidence for a recovery
	case m.Rebound():
		return loss{why: "its data was restored to a different PersistentVolume and may be an older copy", certain: true}
	}
	var l loss
	for _, find := range []func(*state.Cluster, state.Member) loss{dataGone, noNodeForVolume, unreachable, crashing} {
		if l = find(c, m); l.why != "" {
			break
		}
	}
	if requested(c, m) {
		return onRequest(c, m, l)
	}
	return l
}

// mayReplaceStale reports whether replacing a member with stale voters is known to be safe, or was requested.
// Invariant: the leader's raft has the listed members, so the new member gets those. And the member's volume is kept,
// because it may have acknowledged writes as a second leader.
func mayReplaceStale(c *state.Cluster, m state.Member) bool {
	leader := c.MemberByID(c.Etcd.Leader)
	return leader != nil && !leader.HasStaleVoters() &&
		(requested(c, m) || leader.RaftVoters == state.VotersCurrent && !c.Ephemeral())
}

// crashing is the loss of a member whose log shows that it crashes on its own data.
func crashing(c *state.Cluster, m state.Member) loss {
	if !crashLoop(c, m) || !blamesData(m.Pod.LastExit.Message) {
		return loss{}
	}
	return loss{
		why: fmt.Sprintf("it keeps crashing on corrupt data (last exit code %d)", m.Pod.LastExit.Code),
		at:  m.Pod.NotReadySince.Add(member.RepairAfter(c.Object)),
	}
}

// requestPatience is how long a member whose replacement was requested may be unready before it counts as lost. It is
// longer than a restart takes. A member that recovers is relocated instead, which does not reduce redundancy.
const requestPatience = time.Minute

// onRequest is the loss of an unhealthy member whose replacement was requested. The request makes it certain.
func onRequest(c *state.Cluster, m state.Member, found loss) loss {
	l := loss{why: cmp.Or(found.why, "its replacement was requested"), certain: true}
	switch {
	case found.why != "" && !found.pending(c):
	case m.Pod == nil && m.Volume != nil && m.Volume.Retired: // it can never be started
	case m.Pod == nil || m.Pod.Ready || loading(c, m):
		return found // it is started first, or is serving and its problem may be temporary
	default:
		since := m.Pod.NotReadySince
		if since.IsZero() {
			since = m.Pod.AwaitedSince()
		}
		l.at = since.Add(requestPatience)
		if found.why != "" && found.at.Before(l.at) {
			l.at = found.at
		}
	}
	return l
}

// requested reports whether the replacement of this exact incarnation was requested. The new member has a different ID,
// so a request applies only once.
func requested(c *state.Cluster, m state.Member) bool {
	id, err := metadata.ParseID(c.Object.Annotations[v1alpha1.AnnotationReplaceMember])
	return err == nil && id != 0 && id == m.ID
}

// replaceable reports whether a lost member may be replaced, automatically or on request. One that never served has
// nothing to lose.
func replaceable(c *state.Cluster, m state.Member) bool {
	return member.RepairsAutomatically(c.Object) || !m.Started || requested(c, m)
}

// loadingGrace is how long a kubelet may take to stop a container that failed its startup probe.
const loadingGrace = 5 * time.Minute

// loading reports whether the member's etcd is still loading its data. That excludes one that has failed to finish in
// several starts, and one that its kubelet should have restarted by now, whose disk may be hung.
func loading(c *state.Cluster, m state.Member) bool {
	p := m.Pod
	if p == nil || !p.Loading || p.Terminating || p.Restarts >= enoughRestarts ||
		p.RunningFor > member.StartupTime+loadingGrace {
		return false
	}
	n, exists := c.Nodes[p.Node]
	return !exists || n.Ready
}

// dataMissing reports whether what holds the incarnation's data does not exist: it never did, or the data is lost.
func dataMissing(c *state.Cluster, m state.Member) bool {
	if c.Ephemeral() {
		return m.Pod == nil
	}
	return m.Volume == nil
}

// endangered says why a running member would be lost when its Pod stops; empty if it would not.
func endangered(c *state.Cluster, m state.Member) string {
	switch {
	case m.Volume != nil:
		return m.Volume.Endangered()
	case c.Ephemeral() || c.Unusable("PersistentVolumeClaim", metadata.VolumeName(c.Object.Name, m.Slot, m.ID)):
		return ""
	default:
		return "its PVC was deleted"
	}
}

// dataGone is the loss of a member whose storage was deleted, or will be deleted with the last Pod that uses it.
func dataGone(c *state.Cluster, m state.Member) loss {
	switch {
	case c.Ephemeral() && m.Pod == nil && (m.Launched || m.Started):
		return loss{why: "its Pod was deleted along with its data", certain: true}
	case c.Ephemeral() && m.Pod != nil && m.Pod.Finished:
		l := loss{why: "its Pod has terminated and its data is lost", certain: true}
		if rest := admissionRetryIn(c, *m.Pod); rest > 0 {
			l.at = c.Now.Add(rest)
		}
		return l
	case c.Ephemeral():
		return loss{}
	case m.Volume == nil && (m.Launched || m.Started):
		return keptByPod(c, m, loss{why: "its PVC was deleted", certain: true})
	case m.Volume == nil:
		return loss{}
	case m.Volume.Vanishing() != "":
		return keptByPod(c, m, loss{why: m.Volume.Vanishing(), certain: true})
	default:
		// A PersistentVolume that is being deleted remains until its PVC is deleted, so the Pod can be recreated on it.
		return loss{}
	}
}

// keptByPod accounts for a scheduled Pod keeping its volume, whatever happened to the PVC (the finalizers
// kubernetes.io/pvc-protection and pv-protection). The member may recover, and is then relocated.
func keptByPod(c *state.Cluster, m state.Member, l loss) loss {
	p := m.Pod
	switch {
	case p == nil || p.Node == "" || p.Finished || nodeDeleted(c, p.Node):
		return l
	case p.Terminating || p.NotReadySince.IsZero():
		return loss{}
	default:
		l.at = p.NotReadySince.Add(member.RepairAfter(c.Object))
		return l
	}
}

// noNodeForVolume is the loss of a member whose volume cannot be attached to any existing node. A zonal volume may
// still get one, but an autoscaler only adds a node for a pending Pod.
func noNodeForVolume(c *state.Cluster, m state.Member) loss {
	switch p := m.Pod; {
	case m.Volume == nil || !m.Volume.PV.NoNode():
		return loss{}
	case !m.Volume.PV.Zonal:
		return loss{why: m.Volume.Endangered()}
	case p == nil || p.Node != "":
		return loss{} // a new Pod is created first, once the old one is deleted
	default:
		return loss{why: m.Volume.Endangered(), at: awaitedSince(c, m).Add(nodePatience(c, m))}
	}
}

// awaitedSince is when the member's Pod began waiting for a node that does not exist.
func awaitedSince(c *state.Cluster, m state.Member) time.Time {
	if gone := c.GoneSince[m.Volume.Node]; gone.After(m.Pod.AwaitedSince()) {
		return gone
	}
	return m.Pod.AwaitedSince()
}

// unreachable is the loss of a member whose node is not ready and whose volume cannot be attached elsewhere: either no
// other node can attach it, or nothing confirms that the member has stopped.
func unreachable(c *state.Cluster, m state.Member) loss {
	name := m.NodeName()
	n, exists := c.Nodes[name]
	if !exists || n.Ready || n.NotReadySince.IsZero() || m.Probe.Answered {
		return loss{}
	}
	since := n.NotReadySince
	if m.Pod != nil && m.Pod.Node == "" && !n.OutOfService && m.Pod.AwaitedSince().After(since) {
		since = m.Pod.AwaitedSince() // time spent hibernated does not count
	}
	l := loss{at: since.Add(nodePatience(c, m)), unseen: !n.OutOfService}
	switch {
	case c.Ephemeral():
		l.why = "its data is on node " + name + ", which is not ready"
	case !n.OutOfService && !stopConfirmed(m):
		l.why = "its node " + name + " is not ready and still holds its volume"
	case c.Attachable(m.Volume, name):
		return loss{}
	case !n.OutOfService:
		l.why = "its node " + name + " is not ready, and no other node can attach its volume"
	default:
		l.why = "its node " + name + " is out of service, and no other node can attach its volume"
	}
	return l
}

// MaintenanceGrace is how long a voter that maintenance has left without a node needs no administrator. It is 0 for
// any other member.
func MaintenanceGrace(c *state.Cluster, m state.Member) time.Duration {
	if m.Learner || m.Pod == nil || m.Pod.Node != "" || !inMaintenance(c, m) {
		return 0
	}
	grace := nodePatience(c, m)
	if l := lossOf(c, m); l.pending(c) { // the operator acts by itself then, and a minute lets that show
		grace = max(grace, l.at.Sub(m.Pod.Created)+time.Minute)
	}
	return grace
}

// goneForGood says why the member's data cannot come back by itself. A PVC that is being deleted keeps its data while a
// scheduled Pod uses it. This is stricter than repair, because a node that is not ready may come back.
func goneForGood(c *state.Cluster, m state.Member) string {
	if c.Unusable("Pod", m.Name) || c.Unusable("PersistentVolumeClaim", metadata.VolumeName(c.Object.Name, m.Slot,
		m.ID)) {
		return ""
	}
	if m.Wiped() {
		return "its data was wiped and it refuses to start empty"
	}
	return storageGone(c, m)
}

// storageGone says why there is nothing to inspect. etcd's word is not enough: it also refuses to start on an intact
// database if it cannot list its write-ahead log.
func storageGone(c *state.Cluster, m state.Member) string {
	if l := dataGone(c, m); l.why != "" && l.at.IsZero() {
		return l.why
	}
	return noNodeForLong(c, m)
}

// noNodeForLong says that the member's Pod has waited for a node that can attach its volume for longer than an
// autoscaler would take to add one.
func noNodeForLong(c *state.Cluster, m state.Member) string {
	p := m.Pod
	if p == nil || p.Node != "" || c.Now.Sub(p.Created) < member.RepairAfter(c.Object) {
		return ""
	}
	if l := noNodeForVolume(c, m); !l.pending(c) || !inMaintenance(c, m) {
		return l.why
	}
	return ""
}

// reboundVoters are the voters on rebound volumes that may hold data.
func reboundVoters(c *state.Cluster) []state.Member {
	return c.MembersWith(func(m state.Member) bool { return !m.Learner && m.Rebound() && goneForGood(c, m) == "" })
}

// dependsOnRebound reports whether there are voters on rebound volumes, and the others can never form a majority.
func dependsOnRebound(c *state.Cluster) bool {
	if !c.Formed() || len(reboundVoters(c)) == 0 {
		return false
	}
	voters := c.VoterCount()
	if !c.Etcd.Listed {
		voters = max(voters, len(c.Latch.Launched))
	}
	original := c.MembersWith(func(m state.Member) bool { return !m.Learner && !m.Rebound() && goneForGood(c, m) == "" })
	return len(original) < quorum.Majority(voters)
}

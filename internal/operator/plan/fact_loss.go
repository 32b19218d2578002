package plan

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
)

// lost says why the member is lost; empty when it is not, or not surely, or not yet.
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
	// unseen means that nobody who could know says that the process has ended.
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

// lossOf reports whether and why a member is lost. A healthy one never is, nor one that only we cannot reach, unless
// its data is corrupt. One whose Pod can be created again on its volume is not either.
func lossOf(c *state.Cluster, m state.Member) loss {
	switch {
	case c.Unusable("Pod", m.Name) || c.Unusable("PersistentVolumeClaim", resources.VolumeName(c.Object.Name, m.Slot,
		m.ID)):
		return loss{}
	case corrupt(c, m):
		return loss{why: "its data differs from the majority's", certain: true}
	case m.Health != state.Unhealthy:
		return loss{}
	case m.Wiped():
		return loss{why: "its data was wiped and it refuses to start empty", certain: true}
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

// crashing is the loss of a member that crashes on its own data, by its last words.
func crashing(c *state.Cluster, m state.Member) loss {
	if !crashLoop(c, m) || !blamesData(m.Pod.LastExit.Message) {
		return loss{}
	}
	return loss{
		why: fmt.Sprintf("it keeps crashing on corrupt data (last exit code %d)", m.Pod.LastExit.Code),
		at:  m.Pod.NotReadySince.Add(resources.RepairAfter(c.Object)),
	}
}

// requestPatience is how long a member that a person asked to have replaced may be not ready before it counts as lost:
// longer than a restart takes. One that comes back is moved instead, which takes nothing away meanwhile.
const requestPatience = time.Minute

// onRequest is the loss of an unhealthy member whose replacement a person asked for. It is certain: the person vouches.
func onRequest(c *state.Cluster, m state.Member, found loss) loss {
	l := loss{why: cmp.Or(found.why, "its replacement was requested"), certain: true}
	switch {
	case found.why != "" && !found.pending(c):
	case m.Pod == nil && m.Volume != nil && m.Volume.Retired: // it can never be started
	case m.Pod == nil || m.Pod.Ready || loading(c, m):
		return found // it is started first, or serves and is in a trouble that may pass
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

// requested reports whether a person asked for the replacement of this very incarnation: the new one has another ID, so
// that it happens once.
func requested(c *state.Cluster, m state.Member) bool {
	id, err := resources.ParseID(c.Object.Annotations[v1alpha1.AnnotationReplaceMember])
	return err == nil && id != 0 && id == m.ID
}

// replaceable reports whether a lost member is replaced without being asked for, or that a person asked. One that never
// served has nothing to lose.
func replaceable(c *state.Cluster, m state.Member) bool {
	return resources.RepairsAutomatically(c.Object) || !m.Started || requested(c, m)
}

// loadingGrace is what a kubelet may take to stop what has not answered its startup probe.
const loadingGrace = 5 * time.Minute

// loading reports whether the member's etcd reads its data still. One that has not got there after several starts will
// not, nor one that its kubelet should have started anew by now: it may hang in its disk.
func loading(c *state.Cluster, m state.Member) bool {
	p := m.Pod
	if p == nil || !p.Loading || p.Terminating || p.Restarts >= enoughRestarts ||
		p.RunningFor > resources.StartupTime+loadingGrace {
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

// endangered says why a member that runs would be lost once its Pod ends; empty when it would not.
func endangered(c *state.Cluster, m state.Member) string {
	switch {
	case m.Volume != nil:
		return m.Volume.Endangered()
	case c.Ephemeral() || c.Unusable("PersistentVolumeClaim", resources.VolumeName(c.Object.Name, m.Slot, m.ID)):
		return ""
	default:
		return "its PVC was deleted"
	}
}

// dataGone is the loss of a member of which what held the data is gone, or goes with the last Pod that uses it.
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
		// A PersistentVolume that is being deleted stays until its claim goes: the Pod can be created again on it.
		return loss{}
	}
}

// keptByPod takes into account that a Pod on a node keeps its volume, whatever became of the claim (the finalizers
// kubernetes.io/pvc-protection and pv-protection): the member may recover and is moved then.
func keptByPod(c *state.Cluster, m state.Member, l loss) loss {
	p := m.Pod
	switch {
	case p == nil || p.Node == "" || p.Finished || nodeDeleted(c, p.Node):
		return l
	case p.Terminating || p.NotReadySince.IsZero():
		return loss{}
	default:
		l.at = p.NotReadySince.Add(resources.RepairAfter(c.Object))
		return l
	}
}

// noNodeForVolume is the loss of a member when no node exists any more to which the volume could be attached. For one
// in a zone another may come: an autoscaler brings it for a Pod that waits, and for nothing else.
func noNodeForVolume(c *state.Cluster, m state.Member) loss {
	switch p := m.Pod; {
	case m.Volume == nil || !m.Volume.Disk.NoNode():
		return loss{}
	case !m.Volume.Disk.Zonal:
		return loss{why: m.Volume.Endangered()}
	case p == nil || p.Node != "":
		return loss{} // a Pod is made first, once the one of the former node is gone
	default:
		return loss{why: m.Volume.Endangered(), at: awaitedSince(c, m).Add(resources.RepairAfter(c.Object))}
	}
}

// awaitedSince is since when the member's Pod has waited for a node of which there is none any more.
func awaitedSince(c *state.Cluster, m state.Member) time.Time {
	if gone := c.GoneSince[m.Volume.Node]; gone.After(m.Pod.AwaitedSince()) {
		return gone
	}
	return m.Pod.AwaitedSince()
}

// unreachable is the loss of a member whose node is not ready, and that its volume cannot be attached elsewhere: to no
// other node, or because nobody vouches, with the taint out-of-service, that the member does not run there any more.
func unreachable(c *state.Cluster, m state.Member) loss {
	name := nodeOf(m)
	n, exists := c.Nodes[name]
	if !exists || n.Ready || n.NotReadySince.IsZero() || m.Probe.Answered {
		return loss{}
	}
	since := n.NotReadySince
	if m.Pod != nil && m.Pod.Node == "" && !n.OutOfService && m.Pod.AwaitedSince().After(since) {
		since = m.Pod.AwaitedSince() // while the cluster hibernated, nobody missed the node
	}
	l := loss{at: since.Add(resources.RepairAfter(c.Object)), unseen: !n.OutOfService}
	switch {
	case c.Ephemeral():
		l.why = "its data is on node " + name + ", which is not ready"
	case !n.OutOfService:
		l.why = "its node " + name + " is not ready and still holds its volume"
	case c.Attachable(m.Volume, name):
		return loss{}
	default:
		l.why = "its node " + name + " is out of service, and no other node can attach its volume"
	}
	return l
}

// goneForGood says why the member's data cannot come back by itself. A claim that is being deleted keeps it as long as
// a Pod is on a node with it. What repair takes for lost after a while is not: a node that is not ready may come back.
func goneForGood(c *state.Cluster, m state.Member) string {
	if c.Unusable("Pod", m.Name) || c.Unusable("PersistentVolumeClaim", resources.VolumeName(c.Object.Name, m.Slot,
		m.ID)) {
		return ""
	}
	if m.Wiped() {
		return "its data was wiped and it refuses to start empty"
	}
	if l := dataGone(c, m); l.why != "" && l.at.IsZero() {
		return l.why
	}
	return noNodeForLong(c, m)
}

// noNodeForLong says that the member's Pod has waited in vain for a node to which its volume can be attached: so long
// that an autoscaler would have added one.
func noNodeForLong(c *state.Cluster, m state.Member) string {
	p := m.Pod
	if p == nil || p.Node != "" || c.Now.Sub(p.Created) < resources.RepairAfter(c.Object) {
		return ""
	}
	return noNodeForVolume(c, m).why
}

// reboundVoters are the voters on rebound volumes that may hold data.
func reboundVoters(c *state.Cluster) []state.Member {
	return membersThat(c, func(m state.Member) bool { return !m.Learner && m.Rebound() && goneForGood(c, m) == "" })
}

// dependsOnRebound reports whether there are voters on rebound volumes, and the others can never form a majority.
func dependsOnRebound(c *state.Cluster) bool {
	if !c.Formed() || len(reboundVoters(c)) == 0 {
		return false
	}
	voters := len(c.Voters())
	if !c.Etcd.Listed {
		voters = max(voters, len(c.Latch.Launched))
	}
	original := membersThat(c, func(m state.Member) bool { return !m.Learner && !m.Rebound() && goneForGood(c, m) == "" })
	return len(original) < quorum.Majority(voters)
}

package plan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Users follow the status to the letter. So a destructive action is advised only if it loses nothing. Otherwise the
// status says how to save the data, or what to wait for. advice_test.go checks this for all rules.

// unlabel says how to hide a PVC from the operator without losing its data.
const unlabel = "remove the label " + metadata.LabelCluster + " from"

// withoutTrust is the advice for when no certificate that the members accept can be restored. A new CA is created only
// after no Pod trusts the old one, so a Pod that cannot terminate would keep all others from starting.
func withoutTrust(c *state.Cluster) reasons.Action {
	if c.Ephemeral() {
		return reasons.KeepPods.With(reasons.CopyData)
	}
	if names := onlyInPods(c); len(names) > 0 {
		return reasons.KeepPodsOf.With(reasons.CopyData, abbreviate(names))
	}
	if why := whyCannotRestartAll(c); why != "" {
		return reasons.AwaitJointRestart.With(why)
	}
	return reasons.DeleteAllPods
}

// onlyInPods names the members whose data would be lost or inaccessible after their Pods stop.
func onlyInPods(c *state.Cluster) []string {
	var names []string
	for _, m := range c.Members {
		if (m.Pod != nil || m.Volume != nil) && endangered(c, m) != "" {
			names = append(names, m.Name)
		}
	}
	for _, p := range c.Leftovers.Pods {
		if holdsLostVolume(c, p) {
			names = append(names, p.Name)
		}
	}
	return names
}

// holdsLostVolume reports whether the Pod is all that remains of a member's data, because the finalizers were removed
// from its PVC. If etcd's member list is known, a Pod without a member belongs to one that was removed.
func holdsLostVolume(c *state.Cluster, p state.Pod) bool {
	return !c.Etcd.Listed && c.MemberByID(p.MemberID) == nil && p.Volume != "" && p.Node != "" && !p.Finished &&
		(c.Latch == nil || slices.Contains(c.Latch.Launched, p.MemberID))
}

// whyCannotRestartAll says which Pod could not terminate now, or which member could not restart on its volume; empty if
// all could.
func whyCannotRestartAll(c *state.Cluster) string {
	for _, p := range c.Pods() {
		if n, known := c.Nodes[p.Node]; known && !n.Ready && !n.OutOfService {
			return p.Name + " runs on node " + p.Node + ", which is not ready"
		}
	}
	for _, m := range c.Members {
		unusable := c.Unusable("Pod", m.Name) || c.Unusable("PersistentVolumeClaim", metadata.VolumeName(c.Object.Name,
			m.Slot, m.ID))
		switch {
		case unusable:
			return "an object that " + m.Name + " needs cannot be read"
		case m.Pod == nil:
		case m.Volume.Retired || m.Volume.Rebound():
			return "the PVC " + m.Volume.Name + " no longer belongs to " + m.Name
		case cordoned(c, m) && !c.Attachable(m.Volume, m.Pod.Node):
			return "node " + m.Pod.Node + " of " + m.Name + " is cordoned"
		case m.Volume.PV != nil && m.Volume.PV.Excluded, fitsNoNode(c, m):
			return m.Name + " would not start again: " + whyUnschedulable(c, m)
		}
	}
	return ""
}

// startAdvice is the advice for a member that does not start; empty if there is nothing to do, or if Kubernetes already
// reports the cause.
func startAdvice(c *state.Cluster, m state.Member) reasons.Action {
	if m.Health == state.Healthy || m.Pod != nil && m.Pod.Terminating {
		return reasons.NoAction
	}
	for _, advice := range []func(*state.Cluster, state.Member) reasons.Action{
		unmountable, awaitedNode, eventsOf, replacementAdvice,
	} {
		if do := advice(c, m); do != reasons.NoAction {
			return do
		}
	}
	return reasons.NoAction
}

// awaitedNode is the advice for a Pod whose volume can only be attached to out-of-service nodes, while its member
// cannot be replaced. As long as such a node exists it may come back, so no data counts as lost.
func awaitedNode(c *state.Cluster, m state.Member) reasons.Action {
	if c.Etcd.Serving || m.Pod == nil || m.Pod.Node != "" || m.Volume == nil ||
		m.Volume.PV == nil || len(m.Volume.PV.Hosts) == 0 {
		return reasons.NoAction
	}
	for _, name := range m.Volume.PV.Hosts {
		if !c.Nodes[name].OutOfService {
			return reasons.NoAction
		}
	}
	return reasons.BringVolumeNodeBack.With(strings.Join(m.Volume.PV.Hosts, " or "))
}

// replacementAdvice is the advice for a member that will never start on its data again; empty if it may. A replacement
// is advised only if it can begin.
func replacementAdvice(c *state.Cluster, m state.Member) reasons.Action {
	unusable := m.Volume != nil && m.Volume.Retired
	alone := c.VoterCount() == 1 && m.Health != state.Healthy
	remade := needsNewPod(c, m) && !c.DataDiffers() // each copy may be the right one
	stuck := unusable || remade || lostByRestart(c, m) || strandedByCordon(c, m) != ""
	if !stuck || alone || m.Rebound() || !c.Etcd.Listed || requested(c, m) {
		return reasons.NoAction
	}
	return reasons.ReplaceMember.With(askCommand(c, m))
}

// askCommand is the command that requests the replacement of the member.
func askCommand(c *state.Cluster, m state.Member) string {
	return fmt.Sprintf("kubectl -n %s annotate --overwrite etcdclusters.quorate.dev %s %s=%s",
		c.Object.Namespace, c.Object.Name, v1alpha1.AnnotationReplaceMember, metadata.FormatID(m.ID))
}

// replaceCommand is askCommand with the plugin.
func replaceCommand(c *state.Cluster, m state.Member) string {
	return fmt.Sprintf("kubectl quorate replace %s %s -n %s", c.Object.Name, m.Name, c.Object.Namespace)
}

// mountTime is how long a Pod may wait for a node, its volumes and its image before the status says where to look.
const mountTime = 2 * time.Minute

// waitsLong reports whether the Pod has been waiting for at least mountTime.
func waitsLong(c *state.Cluster, p *state.Pod) bool {
	return p != nil && !p.Running && c.Now.Sub(p.AwaitedSince()) >= mountTime && c.Now.Sub(p.NotReadySince) >= mountTime
}

// eventsOf points to the Pod's events, the only place where Kubernetes says why a node does not create its containers.
// For example, the directory of a local volume may be missing.
func eventsOf(c *state.Cluster, m state.Member) reasons.Action {
	if !waitsLong(c, m.Pod) || m.Pod.Waiting != "ContainerCreating" || m.Pod.Node == "" {
		return reasons.NoAction
	}
	if n, known := c.Nodes[m.Pod.Node]; known && !n.Ready {
		return reasons.NoAction
	}
	where := reasons.CheckPodEvents.With(c.Object.Namespace, m.Name)
	if !c.Etcd.Listed && !c.Etcd.Serving && !majorityReady(c) && m.Volume != nil && m.Volume.Endangered() == "" {
		return reasons.SeeLostLocalDisks.With(where)
	}
	return where
}

// formerVolumesAdvice names removed members that still hold volumes. If every node has one disk, a new member gets none
// until their PVCs are deleted, and that deletion normally waits for the new member. Healthy voters have all of that
// data, unless an alarm leaves it unclear whose data is correct.
func formerVolumesAdvice(c *state.Cluster, m state.Member) reasons.Action {
	if m.Volume == nil || m.Volume.PersistentVolume != "" || !waitsLong(c, m.Pod) || !c.AllVotersHealthy() ||
		len(c.Etcd.Alarms) > 0 || !reasons.LacksVolume(m.Pod.Waiting) {
		return reasons.NoAction
	}
	names, _ := c.FormerVolumes(m.Volume.ActualStorageClass)
	if len(names) == 0 || m.Volume.NoneFree { // which has its own advice
		return reasons.NoAction
	}
	return reasons.FreeFormerVolumes.With(abbreviate(names))
}

// unmountable is the advice for a Pod that cannot mount its volume, for example after a node restart, while the cluster
// has no quorum. The volume does not count as lost until the Pod is deleted, because the Pod may still have it mounted.
func unmountable(c *state.Cluster, m state.Member) reasons.Action {
	if c.Etcd.Listed || m.Volume == nil || m.Volume.Vanishing() == "" || m.Pod == nil ||
		m.Pod.Waiting != "ContainerCreating" {
		return reasons.NoAction
	}
	return reasons.RestorePersistentVolume.With(m.Name)
}

// saveThenDelete is the advice for the Pod of an ephemeral member that is not serving, after so many others were lost
// that no majority remains.
func saveThenDelete(c *state.Cluster, p state.Pod) reasons.Action {
	if n, known := c.Nodes[p.Node]; known && !n.Ready && !n.OutOfService {
		return reasons.AwaitServing.With(onNode(c, p.Node))
	}
	return reasons.SaveThenDeletePod
}

// withoutPVCs is the advice for when Pods or volumes exist, but neither the latch nor a usable PVC does.
func withoutPVCs(c *state.Cluster) reasons.Action {
	return reasons.RelabelOrRecreate.With(metadata.LabelCluster, c.Object.Name)
}

// withoutAnything is the advice for when nothing remains of a cluster that has run before.
func withoutAnything(c *state.Cluster) reasons.Action {
	outcome := "start empty"
	if c.Object.Spec.Restore != nil {
		outcome = "run spec.restore"
	}
	if c.Object.Spec.Adopt != nil {
		outcome = "run spec.adopt again"
	}
	return reasons.RestorePVCsOrRecreate.With(metadata.LabelCluster, c.Object.Name, outcome)
}

// byBootstrap lists the members' volumes, or Pods, by the bootstrap from which they come.
func byBootstrap(c *state.Cluster) string {
	names := map[string][]string{}
	for _, m := range c.Members {
		token := originOf(m).token
		names[token] = append(names[token], cmp.Or(m.VolumeName(), m.Name))
	}
	var groups []string
	for _, token := range slices.Sorted(maps.Keys(names)) {
		groups = append(groups, abbreviate(names[token]))
	}
	return strings.Join(groups, " / ")
}

// anotherLatch says what happens if an unreadable latch is deleted: it is recreated from what the volumes or Pods
// record. Without them, an empty cluster would start.
func anotherLatch(c *state.Cluster) reasons.Action {
	name := metadata.LatchName(c.Object.Name)
	unreadable := func(o state.ForeignObject) bool { return o.Kind == "ConfigMap" && o.Name == name && o.Problem != "" }
	unfinished := func(r *state.Recovery) bool { return !r.Finished }
	if !slices.ContainsFunc(c.Leftovers.Foreign, unreadable) || len(c.Members) == 0 ||
		slices.ContainsFunc(c.Recoveries, unfinished) {
		return reasons.NoAction
	}
	return reasons.DeleteOnlyLatch.With(name, byBootstrap(c))
}

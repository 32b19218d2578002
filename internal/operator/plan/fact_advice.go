package plan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
)

// People do what the status says to the letter. So what takes something away is advised only where nothing is lost by
// it; elsewhere they are told how to save the data, or what to wait for. advice_test.go holds that for all rules.

const (
	// saveFirst is how data is saved that nothing but a Pod holds. The page says how a new cluster begins with it.
	saveFirst = "copy the data into a new cluster with etcdctl snapshot save" + howTo
	saveIt    = "save it with etcdctl snapshot save" + howTo
	howTo     = " (docs/operate/copy-data.md)"
	// unlabel is how a claim is put out of the operator's sight without a loss.
	unlabel = "remove the label " + resources.LabelCluster + " from"
)

// withoutTrust is what a person can do when nothing that the members accept can be brought back. Another CA is made
// only when no Pod trusts the former one any more: one that cannot end would keep all others from starting.
func withoutTrust(c *state.Cluster) string {
	if c.Ephemeral() {
		return saveFirst + ": do not delete the Pods first, because they hold the data"
	}
	if names := onlyInPods(c); len(names) > 0 {
		return saveFirst + ": do not delete the Pods first, because they hold the data of " + few(names)
	}
	if why := restartAllObstacle(c); why != "" {
		return "wait until all members can restart together, which gives them a new CA: " + why
	}
	return "delete all member Pods at once: they restart on their volumes with a new CA"
}

// onlyInPods names the members whose data is lost, or out of reach, once their Pods end.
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

// holdsLostVolume reports whether the Pod is all that is left of a member's data, because somebody took the finalizers
// off its claim. Where etcd lists the members, a Pod that is none's is that of one that was removed.
func holdsLostVolume(c *state.Cluster, p state.Pod) bool {
	return !c.Etcd.Listed && c.MemberByID(p.MemberID) == nil && p.Volume != "" && p.Node != "" && !p.Finished &&
		(c.Latch == nil || slices.Contains(c.Latch.Launched, p.MemberID))
}

// restartAllObstacle says which Pod could not end now, or which member not start again on its volume; empty when all
// could.
func restartAllObstacle(c *state.Cluster) string {
	for _, p := range c.Pods() {
		if n, known := c.Nodes[p.Node]; known && !n.Ready && !n.OutOfService {
			return p.Name + " runs on node " + p.Node + ", which is not ready"
		}
	}
	for _, m := range c.Members {
		unusable := c.Unusable("Pod", m.Name) || c.Unusable("PersistentVolumeClaim", resources.VolumeName(c.Object.Name,
			m.Slot, m.ID))
		switch {
		case unusable:
			return "an object that " + m.Name + " needs cannot be read"
		case m.Pod == nil:
		case m.Volume.Retired || m.Volume.Rebound():
			return "the PVC " + m.Volume.Name + " no longer belongs to " + m.Name
		case cordoned(c, m) && !c.Attachable(m.Volume, m.Pod.Node):
			return "node " + m.Pod.Node + " of " + m.Name + " is cordoned"
		case m.Volume.Disk != nil && m.Volume.Disk.Excluded, fitsNoNode(c, m):
			return m.Name + " would not start again: " + placementObstacle(c, m)
		}
	}
	return ""
}

// wayToStart is what a person can do about a member that does not start; empty when there is nothing to do, or when
// Kubernetes says itself what is wrong.
func wayToStart(c *state.Cluster, m state.Member) string {
	if m.Health == state.Healthy || m.Pod != nil && m.Pod.Terminating {
		return ""
	}
	for _, way := range []func(*state.Cluster, state.Member) string{unmountable, awaitedNode, eventsOf, wayOut} {
		if do := way(c, m); do != "" {
			return do
		}
	}
	return ""
}

// awaitedNode says what to do about a Pod whose volume only nodes can attach that are out of service, while nobody can
// replace its member: as long as there is such a node, it may come back, and no data counts as lost.
func awaitedNode(c *state.Cluster, m state.Member) string {
	if c.Etcd.Serving || m.Pod == nil || m.Pod.Node != "" || m.Volume == nil ||
		m.Volume.Disk == nil || len(m.Volume.Disk.Hosts) == 0 {
		return ""
	}
	for _, name := range m.Volume.Disk.Hosts {
		if !c.Nodes[name].OutOfService {
			return ""
		}
	}
	return "Its volume can be attached only to " + strings.Join(m.Volume.Disk.Hosts, " or ") +
		" (out of service): bring the node back, or delete the Node object if it is permanently gone"
}

// wayOut is what a person can do about a member that never starts again on its data; empty when it may. Its
// replacement is advised only where it can begin.
func wayOut(c *state.Cluster, m state.Member) string {
	unusable := m.Volume != nil && m.Volume.Retired
	alone := len(c.Voters()) == 1 && m.Health != state.Healthy
	remade := needsNewPod(c, m) && !c.DataDiffers() // each copy may be the right one
	stuck := unusable || remade || lostByRestart(c, m) || strandedByCordon(c, m) != ""
	if !stuck || alone || m.Rebound() || !c.Etcd.Listed || requested(c, m) {
		return ""
	}
	return "To replace it, run " + askCommand(c, m)
}

// askCommand is the command by which a person asks for the replacement of the member.
func askCommand(c *state.Cluster, m state.Member) string {
	return fmt.Sprintf("kubectl -n %s annotate --overwrite etcdclusters.quorate.dev %s %s=%s",
		c.Object.Namespace, c.Object.Name, v1alpha1.AnnotationReplaceMember, resources.FormatID(m.ID))
}

// mountTime is how long a Pod may wait for a node, its volumes and its image before people are told where to look.
const mountTime = 2 * time.Minute

// waitsLong reports whether the Pod has not run for so long.
func waitsLong(c *state.Cluster, p *state.Pod) bool {
	return p != nil && !p.Running && c.Now.Sub(p.AwaitedSince()) >= mountTime && c.Now.Sub(p.NotReadySince) >= mountTime
}

// eventsOf says where Kubernetes says why a node does not create the containers of a Pod: only in events. The
// directory of a local volume may be gone, for example.
func eventsOf(c *state.Cluster, m state.Member) string {
	if !waitsLong(c, m.Pod) || m.Pod.Waiting != "ContainerCreating" || m.Pod.Node == "" {
		return ""
	}
	if n, known := c.Nodes[m.Pod.Node]; known && !n.Ready {
		return ""
	}
	where := fmt.Sprintf("Check its events: kubectl -n %s describe pod %s", c.Object.Namespace, m.Name)
	if !c.Etcd.Listed && !c.Etcd.Serving && !majorityReady(c) && m.Volume != nil && m.Volume.Endangered() == "" {
		where += ", and if its disk is permanently lost, see docs/runbooks/quorum-lost.md#lost-local-disks"
	}
	return where
}

// formerVolumesAdvice says which former members still hold volumes: where every node has one disk, a new member finds none
// before their claims are deleted, which otherwise waits for it. Healthy voters have all that is in them, unless an
// alarm leaves in doubt whose data is right.
func formerVolumesAdvice(c *state.Cluster, m state.Member) string {
	if m.Volume == nil || m.Volume.PersistentVolume != "" || !waitsLong(c, m.Pod) || !c.AllVotersHealthy() ||
		len(c.Etcd.Alarms) > 0 {
		return ""
	}
	var names []string
	for _, v := range c.Leftovers.Volumes {
		if v.Retired && !v.Evidence && !v.Rebound() && !v.Terminating && v.PersistentVolume != "" &&
			v.ActualStorageClass == m.Volume.ActualStorageClass {
			names = append(names, v.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "If no volume is available, delete the PVCs of removed members (the other members have all their data): " +
		few(names)
}

// unmountable says what to do about a Pod that waits in vain for its volume, after a restart of its node for example,
// while so many do that no majority serves: until the Pod is gone its volume is not taken for lost, which a Pod may
// still have mounted.
func unmountable(c *state.Cluster, m state.Member) string {
	if c.Etcd.Listed || m.Volume == nil || m.Volume.Vanishing() == "" || m.Pod == nil ||
		m.Pod.Waiting != "ContainerCreating" {
		return ""
	}
	return "Its PersistentVolume is missing: restore it, or set it to Retain if it still exists, then delete Pod " + m.Name
}

// saveThenDelete is what a person can do about the Pod of an ephemeral member that serves nobody, when so many others
// are lost that no majority is left.
func saveThenDelete(c *state.Cluster, p state.Pod) string {
	if n, known := c.Nodes[p.Node]; known && !n.Ready && !n.OutOfService {
		return "Wait until it is serving again" + onNode(c, p.Node)
	}
	return sentence(saveIt) + ", then delete the Pod: any unsaved data will be lost"
}

// withoutClaims is what a person can do when neither the latch nor a usable claim is there, but Pods or volumes are.
func withoutClaims(c *state.Cluster) string {
	return fmt.Sprintf("If the PVCs lost the label %s=%s, restore it, or else %s, then delete and recreate the "+
		"EtcdCluster", resources.LabelCluster, c.Object.Name, saveIt)
}

// withoutAnything is what a person can do when nothing is found of a cluster that has served before.
func withoutAnything(c *state.Cluster) string {
	return fmt.Sprintf("Restore the members' PVCs or their label %s=%s, or delete and recreate the EtcdCluster to "+
		"start empty", resources.LabelCluster, c.Object.Name)
}

// byBootstrap lists the members' volumes, or Pods, by the bootstrap from which they come.
func byBootstrap(c *state.Cluster) string {
	names := map[string][]string{}
	for _, m := range c.Members {
		token := originOf(m).token
		names[token] = append(names[token], cmp.Or(volumeName(m), m.Name))
	}
	var groups []string
	for _, token := range slices.Sorted(maps.Keys(names)) {
		groups = append(groups, few(names[token]))
	}
	return strings.Join(groups, " / ")
}

// anotherLatch says what becomes of the cluster when somebody deletes a latch that cannot be read, and forgot what was
// in it: it is made anew from what the volumes or Pods record. Without them an empty cluster would start.
func anotherLatch(c *state.Cluster) string {
	name := resources.LatchName(c.Object.Name)
	unreadable := func(o state.ForeignObject) bool { return o.Kind == "ConfigMap" && o.Name == name && o.Problem != "" }
	unfinished := func(r *state.Recovery) bool { return !r.Finished }
	if !slices.ContainsFunc(c.Leftovers.Foreign, unreadable) || len(c.Members) == 0 ||
		slices.ContainsFunc(c.Recoveries, unfinished) {
		return ""
	}
	return fmt.Sprintf("; only the ConfigMap %s can be deleted: it is recreated from the metadata of %s", name,
		byBootstrap(c))
}

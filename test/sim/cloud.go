package sim

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/resources/member"
)

// zoneLabel ties a cloud disk to the nodes that can attach it.
const zoneLabel = "topology.example.com/zone"

// cloud is a platform on which disks take minutes. Outside of one, kube.cloud is nil.
type cloud struct {
	// attach and detach are what a disk takes.
	attach, detach time.Duration
	// forcedDetach applies instead of detach if the node cannot confirm the unmount, and is not out of service.
	forcedDetach time.Duration
	// attachments and detaches, which counts those that have begun, are by the name of the PersistentVolume.
	attachments map[string]*attachment
	detaches    map[string]int
}

// attachment is a disk on a node. Once a detach has begun, it runs to its end.
type attachment struct {
	node             string
	usable, detached time.Time
}

// enterCloud makes disks slow. With zonal disks, every node is alone in its zone.
func (k *kube) enterCloud(c cloud, zonal bool) {
	k.world.log("disks take %s to attach and %s to detach", c.attach, c.detach)
	c.attachments, c.detaches = map[string]*attachment{}, map[string]int{}
	k.cloud = &c
	for volume, node := range k.wantedDisks() {
		c.attachments[volume] = &attachment{node: node}
	}
	if !zonal {
		return
	}
	for _, node := range k.nodes {
		k.putInZone(node, "zone-of-"+node)
	}
	k.setAffinities(func(d *disk) *corev1.NodeSelector { return onLabel(zoneLabel, "zone-of-"+d.node) })
}

// leaveCloud leaves each disk on its last node, because the other themes know only local disks.
func (k *kube) leaveCloud() {
	k.cloud = nil
	k.setAffinities(func(d *disk) *corev1.NodeSelector { return onHost(d.node) })
}

func (k *kube) setAffinities(of func(*disk) *corev1.NodeSelector) {
	for _, pv := range all[*corev1.PersistentVolume](k.world.store) {
		if d := k.disks[pv.Name]; d != nil {
			pv.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{Required: of(d)}
			k.world.store.put(pv)
		}
	}
}

func (k *kube) putInZone(name, zone string) {
	node := k.node(name)
	node.Labels[zoneLabel] = zone
	k.world.store.put(node)
}

// wantedDisks returns the node to which each PersistentVolume must be attached: that of a Pod that has not finished
// (pkg/controller/volume/attachdetach/util/util.go, DetermineVolumeAction).
func (k *kube) wantedDisks() map[string]string {
	wanted := map[string]string{}
	for _, pod := range view[*corev1.Pod](k.world.store) {
		if volume := k.volumeOf(pod); volume != "" && pod.Spec.NodeName != "" && !member.IsFinished(pod) {
			wanted[volume] = pod.Spec.NodeName
		}
	}
	return wanted
}

func (k *kube) volumeOf(pod *corev1.Pod) string {
	if pvc, exists := get[*corev1.PersistentVolumeClaim](k.world.store, pod.Namespace, pvcOf(pod)); exists {
		return pvc.Spec.VolumeName
	}
	return ""
}

// attachDisks is the attach/detach controller.
func (k *kube) attachDisks() {
	c, now := k.cloud, k.world.now
	if c == nil {
		return
	}
	k.assignClasses()
	wanted := k.wantedDisks()
	for _, volume := range slices.Sorted(maps.Keys(c.attachments)) {
		switch a := c.attachments[volume]; {
		case a.detached.IsZero() && wanted[volume] != a.node:
			k.world.log("%s is being detached from %s", volume, a.node)
			a.detached = now.Add(k.detachTime(a.node))
			c.detaches[volume]++
		case !a.detached.IsZero() && !now.Before(a.detached):
			delete(c.attachments, volume)
		}
	}
	for volume, node := range wanted {
		if c.attachments[volume] == nil {
			c.attachments[volume] = &attachment{node: node, usable: now.Add(c.attach)}
		}
	}
	k.reportAwaitedDetaches()
}

// reportAwaitedDetaches gives one event to each Pod whose disk is attached to another node.
func (k *kube) reportAwaitedDetaches() {
	for _, pod := range view[*corev1.Pod](k.world.store) {
		a := k.cloud.attachments[k.volumeOf(pod)]
		_, reported := get[*eventsv1.Event](k.world.store, pod.Namespace, string(pod.UID))
		if a == nil || pod.Spec.NodeName == "" || a.node == pod.Spec.NodeName || reported {
			continue
		}
		must(k.world.store.create(&eventsv1.Event{
			Namespace: pod.Namespace, Name: string(pod.UID),
			Regarding: corev1.ObjectReference{UID: pod.UID}, Type: corev1.EventTypeWarning, Reason: "FailedAttachVolume",
			Note: "Multi-Attach error for volume: Volume is already exclusively attached to one node",
		}))
	}
}

func (k *kube) detachTime(name string) time.Duration {
	if node := k.node(name); k.runs(name) || (node != nil && outOfService(node)) {
		return k.cloud.detach
	}
	return max(k.cloud.detach, k.cloud.forcedDetach)
}

// assignClasses gives each new PVC a StorageClass that exists. That matters only while its Pod waits for a node.
func (k *kube) assignClasses() {
	for _, pvc := range all[*corev1.PersistentVolumeClaim](k.world.store) {
		if pvc.Spec.VolumeName != "" {
			continue
		}
		if ptr.Deref(pvc.Spec.StorageClassName, "") == "" {
			pvc.Spec.StorageClassName = new("default")
			k.world.store.put(pvc)
		}
		if _, exists := get[*storagev1.StorageClass](k.world.store, "", *pvc.Spec.StorageClassName); !exists {
			must(k.world.store.create(&storagev1.StorageClass{Name: *pvc.Spec.StorageClassName}))
		}
	}
}

// awaitsDisk returns the state of a container whose disk is not attached yet, or nil.
func (k *kube) awaitsDisk(pod *corev1.Pod) *corev1.ContainerStateWaiting {
	if k.cloud == nil || k.volumeOf(pod) == "" || member.IsFinished(pod) {
		return nil
	}
	a := k.cloud.attachments[k.volumeOf(pod)]
	if a != nil && a.node == pod.Spec.NodeName && a.detached.IsZero() && !k.world.now.Before(a.usable) {
		return nil
	}
	return &corev1.ContainerStateWaiting{Reason: member.ReasonContainerCreating}
}

package sim

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// mishap is a way to lose the data of one member.
type mishap string

const (
	pvcDeleted    mishap = "its claim is deleted"
	volumeDeleted mishap = "its PersistentVolume is deleted"
	volumeGone    mishap = "its PersistentVolume is gone for good"
	volumeWiped   mishap = "its volume is wiped"
	dataDamaged   mishap = "its data is damaged"
	volumeForeign mishap = "a backup tool puts an older copy in place of its volume"
)

// mishaps lists all mishaps except the one that a backup tool causes.
func mishaps() []mishap {
	return []mishap{pvcDeleted, volumeDeleted, volumeGone, volumeWiped, dataDamaged}
}

// suffer destroys the data of the member in the Pod, if the cluster can afford it.
func (w *world) suffer(pod *corev1.Pod, what mishap) {
	pvc, exists := get[*corev1.PersistentVolumeClaim](w.store, pod.Namespace, pvcOf(pod))
	d := w.kube.diskOf(pod)
	if !exists || d == nil || w.formed == 0 || !w.kube.pvcStays(pod) || !w.affordable(pod) {
		return
	}
	records := map[mishap]string{volumeWiped: metadata.AnnotationStarted, volumeForeign: metadata.AnnotationVolumeName}
	if record := records[what]; record != "" && pvc.Annotations[record] == "" {
		return // until then, it looks like an unused volume
	}
	w.log("%s: %s", pod.Name, what)
	w.seen.faults[string(what)]++
	switch what {
	case pvcDeleted:
		must(w.store.remove(refOf(pvc), nil, false))
	case volumeDeleted:
		must(w.store.remove(ref{kind: "PersistentVolume", name: pvc.Spec.VolumeName}, nil, false))
	case volumeGone:
		w.store.drop(ref{kind: "PersistentVolume", name: pvc.Spec.VolumeName})
		d.lost = true
	case volumeWiped:
		d.dir.Wipe()
	case dataDamaged:
		d.damaged = true
		w.etcd.Stop(string(pod.UID))
	case volumeForeign:
		w.replaceByCopy(pod, pvc, d)
	}
}

// snapshot copies the data of all members, as a backup tool does.
func (w *world) snapshot() {
	w.log("a backup tool copies all volumes")
	for _, d := range w.kube.disks {
		if !d.lost {
			d.copied = d.dir.Clone()
		}
	}
}

// replaceByCopy deletes the Pod and PVC, and creates a PVC with the same name and records that is bound to another
// volume: the last copy, or an empty one.
func (w *world) replaceByCopy(pod *corev1.Pod, pvc *corev1.PersistentVolumeClaim, d *disk) {
	w.etcd.Stop(string(pod.UID))
	must(w.store.remove(refOf(pod), nil, true))
	w.store.drop(refOf(pvc))
	copied := pvc.DeepCopy()
	copied.ObjectMeta = metav1.ObjectMeta{
		Namespace: pvc.Namespace, Name: pvc.Name, Labels: pvc.Labels, Annotations: pvc.Annotations,
	}
	copied.Spec.VolumeName = ""
	must(w.store.create(copied))
	w.kube.provision(copied, d.node)
	if d.copied != nil {
		w.kube.disks[copied.Spec.VolumeName].dir = d.copied.Clone()
	}
	d.lose()
}

// removeNode removes a machine with its disks, if the cluster can afford it.
func (w *world) removeNode(name string) {
	pods := w.kube.podsOf(name)
	if len(w.kube.nodes) < 4 || w.formed == 0 || !w.affordable(pods...) {
		return
	}
	w.seen.faults["a node is gone for good"]++
	w.discardKeptOn(name)
	w.kube.removeNode(name)
	w.joinNode()
}

// discardKeptOn gives up a cluster that a restore has replaced, if no majority of its volumes survives the node. Then
// the fault loses its writes, not the operator.
func (w *world) discardKeptOn(node string) {
	hit, margin := map[uint64]bool{}, map[uint64]int{}
	for _, d := range w.kube.disks {
		switch id := d.dir.ClusterID(); {
		case id == w.formed || !w.restores.replaced[d.dir.MemberID()]:
		case d.node == node:
			hit[id] = true
			margin[id]--
		default:
			margin[id]++
		}
	}
	for id := range hit {
		if margin[id] <= 0 {
			w.discarded[id] = true
		}
	}
}

// joinNode adds a new node.
func (w *world) joinNode() {
	w.joined++
	w.kube.addNode(fmt.Sprintf("node-new-%d", w.joined))
}

// alarm raises NOSPACE for the member in the Pod, or disarms all alarms.
func (w *world) alarm(pod *corev1.Pod) {
	state, known := w.etcd.State(string(pod.UID))
	if known && w.formed != 0 && state.ClusterID == w.formed {
		w.log("%s raises the alarm NOSPACE", pod.Name)
		raised := etcd.Alarm{MemberID: state.MemberID, Type: etcd.AlarmNoSpace}
		w.etcd.SetAlarms(w.formed, append(w.corruptAlarms(), raised)...)
	}
}

func (w *world) disarm() {
	if w.formed != 0 {
		w.etcd.SetAlarms(w.formed)
	}
}

// ways in which an EtcdCluster is deleted.
const (
	background = "background"
	orphan     = "orphan"
)

// deleteCluster deletes the EtcdCluster, and what it owns unless that is orphaned. It reports whether it did. It does
// nothing if only part of the data is owned, as right after an edit of the reclaim policy, because the outcome is
// unpredictable.
func (w *world) deleteCluster(how string) bool {
	c := w.cluster()
	if c == nil {
		return false
	}
	owned, free := 0, 0
	for _, obj := range sorted(w.store.objects, "") {
		_, isPVC := obj.(*corev1.PersistentVolumeClaim)
		if !isPVC && obj.GetName() != metadata.LatchName(clusterName) {
			continue
		}
		if metav1.IsControlledBy(obj, c) {
			owned++
		} else {
			free++
		}
	}
	if owned > 0 && free > 0 && how != orphan {
		return false
	}
	w.log("the user deletes the EtcdCluster (%s)", how)
	w.seen.faults["the EtcdCluster is deleted: "+how]++
	// The resumed cluster lacks what is deleted with it, such as the record of a CA that was about to change.
	w.interrupted = w.interrupted || w.unsettled() != ""
	switch {
	case how == orphan:
		w.disown(c.UID)
	case owned > 0:
		w.discard()
	}
	w.store.drop(refOf(c))
	return true
}

// disown removes the references to the owner from all objects, as the garbage collector does for an orphaning deletion.
func (w *world) disown(owner types.UID) {
	for _, obj := range sorted(w.store.objects, "") {
		if ref := metav1.GetControllerOf(obj); ref != nil && ref.UID == owner {
			free := clone(obj)
			free.SetOwnerReferences(slices.DeleteFunc(free.GetOwnerReferences(),
				func(r metav1.OwnerReference) bool { return r.UID == owner }))
			w.store.put(free)
		}
	}
}

// spared reports whether a latch and data that the user deleted survive and stay in use. Either an operator that had
// not seen the deletion changed or removed their owner before the garbage collector ran, or they were orphans that were
// not adopted yet. Ephemeral members may be lost as long as a majority remains.
func (w *world) spared(cm *corev1.ConfigMap, latch state.Latch) bool {
	kept, tolerated := map[uint64]bool{}, 0
	for _, pvc := range view[*corev1.PersistentVolumeClaim](w.store) {
		if v, err := member.ParseVolume(clusterName, pvc); err == nil && w.stays(pvc) {
			kept[v.MemberID] = true
		}
	}
	if c := w.cluster(); c != nil && c.Spec.Storage.Ephemeral != nil {
		tolerated = (len(latch.Launched) - 1) / 2
		for _, pod := range view[*corev1.Pod](w.store) {
			if s, known := w.etcd.State(string(pod.UID)); known && w.stays(pod) && s.ClusterID == latch.ClusterID {
				kept[s.MemberID] = true
			}
		}
	}
	lost := slices.DeleteFunc(slices.Clone(latch.Launched), func(id uint64) bool { return kept[id] })
	return w.stays(cm) && len(lost) <= tolerated
}

// stays reports whether an object is not being deleted, nor about to be.
func (w *world) stays(obj client.Object) bool {
	return obj.GetDeletionTimestamp() == nil && !w.ownerless(obj)
}

// ownerless reports whether an object's owner is gone, so that the garbage collector is about to delete it.
func (w *world) ownerless(obj client.Object) bool {
	c := w.cluster()
	return slices.ContainsFunc(obj.GetOwnerReferences(),
		func(owner metav1.OwnerReference) bool { return c == nil || owner.UID != c.UID })
}

// discard records that the user deliberately deleted all data.
func (w *world) discard() {
	for _, id := range w.etcd.Clusters() {
		w.discarded[id] = true
	}
	for _, cm := range view[*corev1.ConfigMap](w.store) {
		if latch, err := records.ParseLatch(cm); err == nil {
			w.discarded[latch.ClusterID] = true
		}
	}
	w.formed = 0
}

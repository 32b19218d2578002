package sim

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// onRebound reports whether the Pod's PVC is bound to another PersistentVolume than it records.
func (w *world) onRebound(pod *corev1.Pod) bool {
	pvc, exists := get[*corev1.PersistentVolumeClaim](w.store, pod.Namespace, pvcOf(pod))
	return exists && w.isRebound(pvc)
}

// isRebound reports whether the PVC has another PersistentVolume than it records, or a copy under the recorded name.
func (w *world) isRebound(pvc *corev1.PersistentVolumeClaim) bool {
	recorded, d := pvc.Annotations[metadata.AnnotationVolumeName], w.kube.disks[pvc.Spec.VolumeName]
	return (recorded != "" && recorded != pvc.Spec.VolumeName) || (d != nil && d.namesake)
}

// agreedToCopies reports whether the spec has an unused consent to the loss that the status shows.
func (w *world) agreedToCopies() bool {
	c := w.cluster()
	if c == nil || c.Spec.Recovery == nil || c.Status.QuorumLoss == nil {
		return false
	}
	id := c.Spec.Recovery.QuorumLossID
	return id == c.Status.QuorumLoss.ID && !w.losses.recovered[id]
}

// awaitsAutoCompaction reports whether the spec sets etcd.autoCompaction and a member still runs without it, or with a
// longer retention.
func (w *world) awaitsAutoCompaction() bool {
	o := w.cluster().Spec.Etcd
	lacks := func(p *corev1.Pod) bool {
		has, err := time.ParseDuration(argument(p, "--auto-compaction-retention="))
		wanted, _ := time.ParseDuration(o.AutoCompaction.Retention)
		return !isHelper(p) && (err != nil || has > wanted)
	}
	return o != nil && o.AutoCompaction != nil && slices.ContainsFunc(view[*corev1.Pod](w.store), lacks)
}

// restoreCopy replaces a member's PVC with one that is bound to the latest copy of its disk, and returns the Pod as a
// backup tool would restore it.
func (w *world) restoreCopy(pod *corev1.Pod) *corev1.Pod {
	pvc, _ := get[*corev1.PersistentVolumeClaim](w.store, pod.Namespace, pvcOf(pod))
	d := w.kube.diskOf(pod)
	w.etcd.Stop(string(pod.UID))
	must(w.store.remove(refOf(pod), nil, true))
	w.store.drop(refOf(pvc))
	w.store.drop(ref{kind: "PersistentVolume", name: pvc.Spec.VolumeName}) // the model keeps its data for comparison
	restored := &corev1.PersistentVolumeClaim{ObjectMeta: restoredMeta(pvc), Spec: *pvc.Spec.DeepCopy()}
	restored.Spec.VolumeName = ""
	must(w.store.create(restored))
	w.kube.provision(restored, d.node)
	w.kube.disks[restored.Spec.VolumeName].dir, d.lost = d.copied.Clone(), true
	return &corev1.Pod{ObjectMeta: restoredMeta(pod), Spec: *pod.Spec.DeepCopy()}
}

func restoredMeta(o metav1.Object) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: o.GetNamespace(), Name: o.GetName(), Labels: o.GetLabels(), Annotations: o.GetAnnotations(),
	}
}

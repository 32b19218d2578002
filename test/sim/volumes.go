package sim

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/test/etcdmodel"
)

// disk models a PersistentVolume: a data directory on a node's disk, usable only on that node.
type disk struct {
	dir  *etcdmodel.DataDir
	node string
	// lost is set if it no longer exists, and damaged if etcd cannot read it and exits.
	lost, damaged bool
	// flaw is what else is wrong with its files.
	flaw flaw
	// copied is a backup tool's last copy, or nil.
	copied *etcdmodel.DataDir
}

func (d *disk) lose() {
	d.lost = true
	d.dir.Wipe()
}

// usable reports whether a Pod can be started on it.
func (k *kube) usable(volume string) bool {
	_, exists := get[*corev1.PersistentVolume](k.world.store, "", volume)
	d := k.disks[volume]
	return exists && d != nil && !d.lost
}

// provision creates a volume for the PVC on the node and binds them.
func (k *kube) provision(pvc *corev1.PersistentVolumeClaim, node string) {
	name := "pv-" + string(pvc.UID)
	k.disks[name] = &disk{dir: &etcdmodel.DataDir{}, node: node}
	must(k.world.store.create(&corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec: corev1.PersistentVolumeSpec{
			ClaimRef:                      &corev1.ObjectReference{Namespace: pvc.Namespace, Name: pvc.Name, UID: pvc.UID},
			PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimDelete,
			Capacity:                      pvc.Spec.Resources.Requests,
			NodeAffinity:                  &corev1.VolumeNodeAffinity{Required: onHost(node)},
		},
		Status: corev1.PersistentVolumeStatus{Phase: corev1.VolumeBound},
	}))
	pvc.Spec.VolumeName = name
	pvc.Status.Phase, pvc.Status.Capacity = corev1.ClaimBound, pvc.Spec.Resources.Requests
	k.world.store.put(pvc)
}

func onHost(node string) *corev1.NodeSelector { return onLabel(corev1.LabelHostname, node) }

func onLabel(key, value string) *corev1.NodeSelector {
	return &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
		MatchExpressions: []corev1.NodeSelectorRequirement{{
			Key: key, Operator: corev1.NodeSelectorOpIn, Values: []string{value},
		}},
	}}}
}

// finishPVC removes a terminating PVC once no Pod uses it (the pvc-protection finalizer), and marks one whose volume is
// gone.
func (k *kube) finishPVC(pvc *corev1.PersistentVolumeClaim) {
	if pvc.DeletionTimestamp == nil {
		_, exists := get[*corev1.PersistentVolume](k.world.store, "", pvc.Spec.VolumeName)
		if pvc.Spec.VolumeName != "" && !exists && pvc.Status.Phase != corev1.ClaimLost {
			pvc.Status.Phase = corev1.ClaimLost
			k.world.store.put(pvc)
		}
		return
	}
	if k.podUsing(pvc) == nil {
		k.world.store.drop(refOf(pvc))
	}
}

func (k *kube) podUsing(pvc *corev1.PersistentVolumeClaim) *corev1.Pod {
	for _, pod := range view[*corev1.Pod](k.world.store) {
		if slices.Contains(pvcsOf(pod), pvc.Name) && pod.Namespace == pvc.Namespace {
			return pod
		}
	}
	return nil
}

// finishVolume removes a volume once its PVC is gone: the provisioner deletes the disk (reclaim policy Delete).
func (k *kube) finishVolume(pv *corev1.PersistentVolume) {
	pvc, exists := get[*corev1.PersistentVolumeClaim](k.world.store, pv.Spec.ClaimRef.Namespace, pv.Spec.ClaimRef.Name)
	if exists && pvc.UID == pv.Spec.ClaimRef.UID {
		return
	}
	k.world.store.drop(refOf(pv))
	if d := k.disks[pv.Name]; d != nil {
		d.lose()
	}
}

func pvcOf(pod *corev1.Pod) string {
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			return v.PersistentVolumeClaim.ClaimName
		}
	}
	return ""
}

// diskOf is the disk on which the Pod's member has its data; nil when it is ephemeral or has none yet.
func (k *kube) diskOf(pod *corev1.Pod) *disk {
	pvc, exists := get[*corev1.PersistentVolumeClaim](k.world.store, pod.Namespace, pvcOf(pod))
	if !exists {
		return nil
	}
	return k.disks[pvc.Spec.VolumeName]
}

// schedule binds the Pod to the node of its volume, or to one with the fewest members, and provisions the volume.
func (k *kube) schedule(pod *corev1.Pod) {
	if pod.DeletionTimestamp != nil {
		k.world.store.drop(refOf(pod))
		return
	}
	if why := meets(k.world.obstacles.scheduler, pod); why != "" {
		k.unschedulable(pod, why)
		return
	}
	name := pvcOf(pod)
	pvc, exists := get[*corev1.PersistentVolumeClaim](k.world.store, pod.Namespace, name)
	if name != "" && (!exists || pvc.DeletionTimestamp != nil) {
		k.unschedulable(pod, "its claim cannot be used")
		return
	}
	if k.awaitsAutoscaler(pod) {
		k.unschedulable(pod, "0/4 nodes are available: 4 Insufficient cpu.")
		return
	}
	node := k.chooseNode(pod)
	if node == "" || !k.schedulable(node) || !feasible(node, pod.Spec.Containers[0].Resources) {
		k.unschedulable(pod, "no node can run it")
		return
	}
	if name != "" && pvc.Spec.VolumeName == "" {
		k.provision(pvc, node)
	}
	k.provisionOthers(pod, node)
	pod.Spec.NodeName = node
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionTrue}}
	k.world.store.put(pod)
}

// chooseNode returns the node for a Pod whose PVC exists, or "".
func (k *kube) chooseNode(pod *corev1.Pod) string {
	switch volume := k.volumeOf(pod); {
	case volume != "" && !k.usable(volume):
		return ""
	case k.world.obstacles.placement != nil:
		return k.world.obstacles.placement(pod)
	case volume != "":
		return k.hostFor(pod, k.disks[volume])
	default:
		return k.pick(pod)
	}
}

func (k *kube) unschedulable(pod *corev1.Pod, why string) {
	before := pod.DeepCopy()
	pod.Status.Phase = corev1.PodPending
	pod.Status.Conditions = []corev1.PodCondition{{
		Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: why,
	}}
	if !equal(before.Status, pod.Status) {
		k.world.store.put(pod)
	}
}

func (k *kube) pick(pod *corev1.Pod) string {
	load := map[string]int{}
	for _, p := range view[*corev1.Pod](k.world.store) {
		load[p.Spec.NodeName]++
	}
	best := ""
	for _, n := range k.nodes {
		fits := pinnedTo(pod, n) && feasible(n, pod.Spec.Containers[0].Resources)
		if k.schedulable(n) && (best == "" || load[n] < load[best]) && fits {
			best = n
		}
	}
	return best
}

func pinnedTo(pod *corev1.Pod, node string) bool {
	if pod.Spec.Affinity == nil || pod.Spec.Affinity.NodeAffinity == nil {
		return true
	}
	required := pod.Spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	if required == nil {
		return true
	}
	for _, term := range required.NodeSelectorTerms {
		for _, f := range term.MatchFields {
			if f.Values[0] == node {
				return true
			}
		}
	}
	return false
}

// mayWrite reports whether a container mounts the PVC for writing.
func mayWrite(pod *corev1.Pod, pvc string) bool {
	at := slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == pvc
	})
	writable := func(m corev1.VolumeMount) bool { return m.Name == pod.Spec.Volumes[at].Name && !m.ReadOnly }
	return slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), func(c corev1.Container) bool {
		return slices.ContainsFunc(c.VolumeMounts, writable)
	})
}

package jobs

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
)

// placeLikeMember schedules a helper Pod where a member may run. The first Pod that uses a PVC decides the node or zone
// of its volume, so a restore must not run anywhere else, and a restore test shows that it can run there. Pod affinity,
// anti-affinity and spread constraints are left out: they describe members, and could leave no node for a Pod that runs
// alongside all of them.
func placeLikeMember(pod *corev1.PodSpec, c *v1alpha1.EtcdCluster) {
	template := member.PodTemplateSpec(c)
	pod.PriorityClassName = ptr.Deref(template.PriorityClassName, "")
	pod.SchedulerName = ptr.Deref(template.SchedulerName, "")
	setNodeAffinity(pod, membersNodeAffinity(c))
}

// placeArchiver keeps a Pod that takes backups on the members' nodes. With a PVC destination it is only a preference:
// it places a new volume where a restore can run, and does not stop backups to an existing volume elsewhere.
func placeArchiver(pod *corev1.PodSpec, c *v1alpha1.EtcdCluster, a *v1alpha1.EtcdArchive) {
	nodes := membersNodeAffinity(c)
	if nodes != nil && a.Spec.Destination.Volume != nil {
		for _, term := range member.RequiredTerms(&corev1.Affinity{NodeAffinity: nodes}) {
			nodes.PreferredDuringSchedulingIgnoredDuringExecution = append(
				nodes.PreferredDuringSchedulingIgnoredDuringExecution,
				corev1.PreferredSchedulingTerm{Weight: 100, Preference: term})
		}
		nodes.RequiredDuringSchedulingIgnoredDuringExecution = nil
	}
	setNodeAffinity(pod, nodes)
}

// repelsPods reports whether the members have a required anti-affinity. In member Pods up to format 8, it
// does not exempt helper Pods.
func repelsPods(c *v1alpha1.EtcdCluster) bool {
	anti := ptr.Deref(member.PodTemplateSpec(c).Affinity, corev1.Affinity{}).PodAntiAffinity
	return anti != nil && len(anti.RequiredDuringSchedulingIgnoredDuringExecution) > 0
}

func membersNodeAffinity(c *v1alpha1.EtcdCluster) *corev1.NodeAffinity {
	if a := member.PodTemplateSpec(c).Affinity; a != nil {
		return a.NodeAffinity.DeepCopy()
	}
	return nil
}

func setNodeAffinity(pod *corev1.PodSpec, nodes *corev1.NodeAffinity) {
	if nodes == nil {
		return
	}
	if pod.Affinity == nil {
		pod.Affinity = &corev1.Affinity{}
	}
	pod.Affinity.NodeAffinity = nodes
}

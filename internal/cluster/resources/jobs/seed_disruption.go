package jobs

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// protectedAttempts is how many attempts of a seed Pod keep its node. A restore can keep failing for days.
const protectedAttempts = 3

// KeepNodeWhileSeeding keeps Karpenter from evicting a seed Pod while it copies data, because it would start over. That
// is no part of the Pod's spec, so it restarts nothing. It replaces the Pod's annotations, and does not change the map.
func KeepNodeWhileSeeding(pod *corev1.Pod, c *v1alpha1.EtcdCluster) {
	if member.IsFinished(pod) {
		return // it keeps no node anyway
	}
	copying := slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return s.Name == podresult.Container && s.State.Running != nil && s.RestartCount < protectedAttempts
	})
	pod.Annotations = metadata.Merge(pod.Annotations, nil)
	member.KeepNode(pod.Annotations, member.UserMetadata(c).Annotations, copying)
}

package observe

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// RecordPodExit records whether a member's etcd has exited cleanly, and must be called for every Pod event. The kubelet
// deletes a Pod right after it reports the exit code, so a reconcile would rarely see that. A stop that was missed
// counts as a crash.
func (o *Observer) RecordPodExit(pod *corev1.Pod) {
	switch mem := o.clusters.Of(pod.Namespace + "/" + pod.Labels[metadata.LabelCluster]); {
	case mem == nil:
	case member.StoppedCleanly(pod):
		mem.cleanStops.Keep(pod.Name, pod.UID)
	default:
		mem.cleanStops.Forget(pod.Name)
	}
}

func (o *Observer) addCleanExits(c *state.Cluster) {
	for i := range c.Members {
		c.Members[i].CleanStop = o.memoryOf(c).cleanStops.Of(c.Members[i].Name)
	}
}

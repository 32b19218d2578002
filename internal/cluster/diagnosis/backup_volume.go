package diagnosis

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// AvoidMultiAttach makes a new Pod run next to the other users of its backup PVC, if only one node can attach that. The
// scheduler ignores ReadWriteOnce. If the PVC cannot be read, the Pod only prefers that node.
func (r Reader) AvoidMultiAttach(ctx context.Context, namespace string, pod *corev1.PodSpec) {
	if r.attachesOnce(ctx, namespace, jobs.BackupPVC(pod)) {
		jobs.RequireBackupNode(pod)
	}
}

func (r Reader) attachesOnce(ctx context.Context, namespace, name string) bool {
	pvc := &corev1.PersistentVolumeClaim{}
	if name == "" || r.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, pvc) != nil {
		return false
	}
	modes := slices.Concat(pvc.Spec.AccessModes, pvc.Status.AccessModes) // the volume may offer more than was requested
	return !slices.Contains(modes, corev1.ReadWriteMany) && !slices.Contains(modes, corev1.ReadOnlyMany)
}

// BackupVolumeInUse explains a pending Pod whose backup PVC is attached to a node that it does not or cannot run on;
// nil if that is not what holds it up.
func (r Reader) BackupVolumeInUse(ctx context.Context, pod *corev1.Pod) *reasons.Problem {
	pvc, refusal := jobs.BackupPVC(&pod.Spec), affinityRefusal(pod)
	if pod.Spec.NodeName == "" && refusal == "" || pod.Status.PodIP != "" || !r.attachesOnce(ctx, pod.Namespace, pvc) {
		return nil
	}
	holder := r.holder(ctx, pod)
	if holder == nil {
		return nil
	}
	node, where := holder.Spec.NodeName, "was scheduled on node "+pod.Spec.NodeName
	if refusal != "" {
		where = "cannot run there: " + refusal
	}
	do := reasons.RunBesideBackupVolume.With(node, holder.Name)
	if holder.Labels[metadata.ComponentLabel] == jobs.ComponentArchiver {
		do = reasons.FreeBackupVolume.With(node, pod.Namespace, jobs.ArchiverName(holder.Labels[jobs.LabelArchive]))
	}
	return new(reasons.BackupVolumeInUse.With(fmt.Sprintf("PVC %s is ReadWriteOnce and in use by Pod %s on node %s, and "+
		"this Pod %s", pvc, holder.Name, node, where)).About(pvc).Do(do))
}

// affinityRefusal returns the scheduler's message if the Pod would fit on some node but for its Pod affinity, which is
// checked after taints, resources and volumes.
func affinityRefusal(pod *corev1.Pod) string {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && strings.Contains(c.Message, "didn't match pod affinity rules") {
			first, _, _ := strings.Cut(c.Message, ". ")
			return first
		}
	}
	return ""
}

// holder returns a running Pod that has the same backup PVC on another node, or nil.
func (r Reader) holder(ctx context.Context, pod *corev1.Pod) *corev1.Pod {
	var pods corev1.PodList
	if r.Live.List(ctx, &pods, client.InNamespace(pod.Namespace), client.HasLabels{jobs.LabelBackupStorage}) != nil {
		return nil
	}
	for i := range pods.Items {
		if other := &pods.Items[i]; other.Status.Phase == corev1.PodRunning && other.DeletionTimestamp == nil &&
			other.Spec.NodeName != pod.Spec.NodeName && jobs.BackupPVC(&other.Spec) == jobs.BackupPVC(&pod.Spec) {
			return other
		}
	}
	return nil
}

package diagnosis

import (
	"cmp"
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
	if r.AttachesOnce(ctx, namespace, jobs.BackupPVC(pod)) {
		jobs.RequireBackupNode(pod)
	}
}

// AttachesOnce reports whether the PVC is known to be usable on only one node at a time.
func (r Reader) AttachesOnce(ctx context.Context, namespace, name string) bool {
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
	if (pod.Spec.NodeName == "" && refusal == "") || pod.Status.PodIP != "" || !r.AttachesOnce(ctx, pod.Namespace, pvc) {
		return nil
	}
	holder, err := r.holder(ctx, pod)
	switch {
	case err != nil, holder == nil && refusal == "":
		return nil
	case holder == nil:
		// The end of a Pod wakes only those that it repels, but a changed label wakes any (kube-scheduler,
		// interpodaffinity/plugin.go).
		return new(reasons.BackupVolumeInUse.With("PVC " + pvc + " is free again, but the scheduler can take five minutes " +
			"to notice").About(pvc).Do(reasons.RetryScheduling.With(pod.Namespace, pod.Name)))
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

// holder returns a Pod that has the same backup PVC on another node, or nil. A Pod that has not started counts for the
// scheduler, but may not have attached the volume.
func (r Reader) holder(ctx context.Context, pod *corev1.Pod) (holder *corev1.Pod, err error) {
	var pods corev1.PodList
	err = r.Live.List(ctx, &pods, client.InNamespace(pod.Namespace), client.HasLabels{jobs.LabelBackupStorage})
	for i := range pods.Items {
		other := &pods.Items[i]
		holds := other.Status.Phase == corev1.PodRunning ||
			(other.Status.Phase == corev1.PodPending && pod.Spec.NodeName == "")
		if holds && other.Spec.NodeName != pod.Spec.NodeName && jobs.BackupPVC(&other.Spec) == jobs.BackupPVC(&pod.Spec) {
			holder = cmp.Or(holder, other)
		}
	}
	return holder, err
}

package member

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// OperatorProgram is the path of the operator's binary in its image.
const OperatorProgram = "/quorate"

// volumeCheck is an init container that fails while the volume holds another member's data. etcd would take its
// identity from that data, whatever its flags say. The resources are etcd's, so that the Pod's total stays the same.
// Invariant: a new member never starts on another member's data.
func volumeCheck(pod *corev1.Pod, i state.Incarnation, image string) corev1.Container {
	etcd := etcdContainer(pod).DeepCopy()
	return corev1.Container{
		Name: reasons.VolumeCheckContainer, Image: image, ImagePullPolicy: corev1.PullIfNotPresent,
		Command: []string{
			OperatorProgram, "check-volume", "--data-dir=" + DataDir, "--member-id=" + metadata.FormatID(i.MemberID),
			"--start=$(" + envInitialClusterState + "):$(" + envInitialCluster + ")",
			"--sealed=" + clusterStateExisting + ":" + selfList(pod.Name, i.PeerURL),
		},
		Env:          environment(),
		VolumeMounts: []corev1.VolumeMount{{Name: DataVolume, MountPath: MountPath, ReadOnly: true}},
		Resources:    etcd.Resources, SecurityContext: etcd.SecurityContext,
		TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
	}
}

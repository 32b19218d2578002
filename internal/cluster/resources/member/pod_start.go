package member

import (
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Values of etcd's --initial-cluster-state.
const (
	clusterStateNew      = "new"
	clusterStateExisting = "existing"
)

// selfList is the --initial-cluster of a sealed member. Without a write-ahead log etcd asks the others in the list for
// the cluster, finds none, and exits instead of starting empty under an old ID.
func selfList(name, peerURL string) string {
	return state.InitialCluster([]state.InitialMember{{Name: name, PeerURL: peerURL}})
}

// Seal ensures that the member never starts empty again: every later start requires its write-ahead log. A member that
// never ran must not be sealed, or it would never start. Restarts is the container's current restart count, so that an
// earlier exit is not mistaken for a refusal to start empty.
func Seal(pod *corev1.Pod, i state.Incarnation, restarts int) {
	setStart(pod, state.Start{Sealed: true}, selfList(pod.Name, i.PeerURL))
	if restarts > 0 {
		metadata.SetAnnotation(pod, metadata.AnnotationSealedAfter, strconv.Itoa(restarts))
	}
}

// SetStart renders the Pod's startup settings again, for a learner whose member list became stale before it ever ran.
// Only the sealed settings change; the role, node and IP family stay as they were when the Pod was created.
func SetStart(pod *corev1.Pod, start state.Start) {
	setStart(pod, start, selfList(pod.Name, pod.Annotations[metadata.AnnotationPeerURL]))
}

func setStart(pod *corev1.Pod, start state.Start, self string) {
	list, clusterState := start.InitialCluster, clusterStateNew
	if start.Existing {
		clusterState = clusterStateExisting
	}
	if start.Sealed {
		list, clusterState = self, clusterStateExisting
	}
	metadata.SetAnnotation(pod, metadata.AnnotationInitialCluster, list)
	metadata.SetAnnotation(pod, metadata.AnnotationInitialClusterState, clusterState)
}

// sealed reports whether the Pod starts as Seal wants it.
func sealed(pod *corev1.Pod) bool {
	return pod.Annotations[metadata.AnnotationInitialClusterState] == clusterStateExisting &&
		pod.Annotations[metadata.AnnotationInitialCluster] == selfList(pod.Name, pod.Annotations[metadata.AnnotationPeerURL])
}

// SetVoter labels the Pod as a voter's, which the PodDisruptionBudget and the client Service select.
func SetVoter(pod *corev1.Pod) {
	delete(pod.Annotations, metadata.AnnotationWithdrawn)
	pod.SetLabels(metadata.Merge(pod.GetLabels(), map[string]string{metadata.LabelRole: metadata.RoleVoter}))
}

// MarkUnused records that etcd never ran on the Pod's volume before this Pod.
func MarkUnused(pod *corev1.Pod) { metadata.SetFlag(pod, metadata.AnnotationUnused, true) }

// RecordPodStarted records that an ephemeral member was seen started; the record lives as long as its data.
func RecordPodStarted(pod *corev1.Pod) { metadata.SetFlag(pod, metadata.AnnotationStarted, true) }

// RecordPodRetiring sets or clears the record that an ephemeral member is about to be removed.
func RecordPodRetiring(pod *corev1.Pod, retiring bool) {
	metadata.SetFlag(pod, metadata.AnnotationRetiring, retiring)
}

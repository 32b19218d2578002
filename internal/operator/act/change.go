package act

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/owned"
	"github.com/quorate/quorate/internal/operator/steps"
)

func applyPodMetadata(ctx context.Context, w *writer, _ *state.Cluster, s steps.ApplyPodMetadata) error {
	return changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) { member.ChangeMetadata(p, w.cluster) })
}

// patchPodImage changes the image of exactly the Pod that was observed live, in the state in which it was observed. The
// new version is recorded on the volume first, so a Pod that is created in between runs it as well.
func patchPodImage(ctx context.Context, w *writer, c *state.Cluster, s steps.PatchPod) error {
	c = member.ClusterFor(c, s.Member)
	if s.Image != member.Image(c, s.Version) {
		return fmt.Errorf("the image: %w", errChanged)
	}
	if s.Volume != "" {
		err := changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) { member.RecordVersion(v, s.Version) })
		if err != nil {
			return err
		}
	}
	pod, err := readLivePod(ctx, w, s.Member, s.PodUID)
	if err != nil {
		return err
	}
	if pod.ResourceVersion != observedPodResourceVersion(c, s.PodUID) {
		return fmt.Errorf("pod %s: %w", s.Member, errChanged)
	}
	return changeImage(ctx, w, pod, func(p *corev1.Pod) { member.ChangeImage(p, c, s.Version) })
}

// changeImage changes the image of a Pod, unless the Pod has changed since it was read.
func changeImage(ctx context.Context, w *writer, pod *corev1.Pod, change func(*corev1.Pod)) error {
	before := pod.DeepCopy()
	change(pod)
	if err := w.Patch(ctx, pod, owned.Patch(before)); err != nil {
		return fmt.Errorf("change the image of Pod %s: %w", pod.Name, err)
	}
	w.expect.Wrote(w.key(), pod)
	if !member.KeepsImage(before, pod) {
		return nil
	}
	before = pod.DeepCopy() // as the API server answered: the cache does not show it yet
	member.ForgetPatchedContainer(pod)
	if err := w.Patch(ctx, pod, owned.Patch(before)); err != nil {
		return fmt.Errorf("change Pod %s, whose image a webhook left unchanged: %w", pod.Name, err)
	}
	w.expect.Wrote(w.key(), pod)
	return nil
}

// resizePod changes a Pod's CPU and memory in place, and then records the new resources on the Pod. After a crash in
// between, the same change is sent again and does nothing. A rejection is also recorded on the Pod, so that the Pod is
// recreated instead, unless Kubernetes would reject the new Pod as well.
func (e *Executor) resizePod(ctx context.Context, c *state.Cluster, s steps.ResizePod) error {
	w := e.writer(c)
	c = member.ClusterFor(c, s.Member)
	pod, err := readLivePod(ctx, w, s.Member, s.PodUID)
	if err != nil {
		return err
	}
	template := member.Applied(c.Object, pod.Annotations[metadata.AnnotationVersion])
	if member.TemplateHash(template) != s.Template {
		return fmt.Errorf("the template of Pod %s: %w", s.Member, errChanged)
	}
	before := pod.DeepCopy()
	member.ChangeResources(pod, c.Object)
	err = e.sendResize(ctx, c, before, pod)
	switch {
	case isResizeImpossible(err), isPodRejection(err) && wouldAcceptNewPod(ctx, w, c, s.Member, ""):
		nodeTooSmall := apierrors.HasStatusCause(err, causeNodeCapacity) ||
			(apierrors.IsNotFound(err) && exceedsEveryNode(c, s))
		if err := changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) {
			member.RefuseResize(p, c.Object, nodeTooSmall)
		}); err != nil {
			return err
		}
		return fmt.Errorf("kubernetes cannot resize Pod %s (%s): %w", s.Member, err.Error(), errChanged)
	case err != nil:
		return fmt.Errorf("resize Pod %s: %w", s.Member, err)
	}
	w.expect.Wrote(w.key(), pod)
	before = pod.DeepCopy()
	member.RecordResources(pod, c.Object)
	if err := w.Patch(ctx, pod, owned.Patch(before)); err != nil {
		return fmt.Errorf("record the resources of Pod %s: %w", s.Member, err)
	}
	w.expect.Wrote(w.key(), pod)
	return nil
}

// The reasons why the API server rejects a resize since Kubernetes 1.36: the node has less than the Pod requests, or
// does not support resizing (plugin/pkg/admission/podresize/admission.go). Earlier releases leave this to the kubelet.
const (
	causeNodeCapacity        metav1.CauseType = "NodeCapacity"
	causeUnsupportedPlatform metav1.CauseType = "UnsupportedPlatform"
)

// isResizeImpossible reports whether the Pod can never be resized like this: its node or its QoS class does not allow
// it, or Kubernetes is too old.
func isResizeImpossible(err error) bool {
	return apierrors.IsInvalid(err) || apierrors.IsMethodNotSupported(err) || apierrors.IsNotFound(err) ||
		apierrors.HasStatusCause(err, causeNodeCapacity) || apierrors.HasStatusCause(err, causeUnsupportedPlatform)
}

// exceedsEveryNode reports whether the member needs more CPU or memory than any known node has. Before Kubernetes 1.33,
// which has no resize subresource, nothing else would notice that until the new Pod is unschedulable.
func exceedsEveryNode(c *state.Cluster, s steps.ResizePod) bool {
	return c.Nodes != nil && slices.ContainsFunc(c.Members, func(m state.Member) bool {
		p := m.Pod
		return p != nil && p.UID == s.PodUID && !p.Resize.Room && member.Edited(c.Object, p.Version, p.Applied).More
	})
}

func readLivePod(ctx context.Context, w *writer, name string, uid types.UID) (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	if err := w.live.Get(ctx, clientKey(w.cluster.Namespace, name), pod); err != nil {
		return nil, fmt.Errorf("read Pod %s: %w", name, err)
	}
	if pod.UID != uid || pod.DeletionTimestamp != nil {
		return nil, fmt.Errorf("pod %s: %w", name, errChanged)
	}
	return pod, nil
}

package act

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/operator/plan"
)

// record writes what a step records on volumes and Pods.
func record(ctx context.Context, w *writer, step plan.Step) error {
	switch s := step.(type) {
	case plan.Seal:
		return seal(ctx, w, s)
	case plan.RecordPlacement:
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) {
			resources.RecordPlacement(v, s.PersistentVolume, s.Node)
		})
	case plan.RecordVolumeVersion:
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) { resources.RecordVersion(v, s.Version) })
	case plan.RecordPeerURL:
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) { resources.RecordPeerURL(v, s.PeerURL) })
	case plan.RecordSizeInSpec:
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) { resources.RecordSizeInSpec(v, s.Size) })
	case plan.RecordCopies:
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) { resources.RecordCopies(v, s.Copies) })
	case plan.Adopt:
		return adopt(ctx, w, s)
	case plan.MarkVoter:
		return changePod(ctx, w, s.Member, s.PodUID, resources.SetVoter)
	case plan.RefreshCertificates:
		return changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) { resources.SetCertificates(p, s.Revision) })
	case plan.UpdateStart:
		return changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) { resources.SetStart(p, s.Start) })
	case plan.Retire:
		return setRetiring(ctx, w, s, true)
	case plan.Resume:
		return setRetiring(ctx, w, plan.Retire{Name: s.Name, Volume: s.Volume, PodUID: s.PodUID}, false)
	case plan.RecordSurge:
		if s.Volume == "" {
			return changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) { resources.RecordSurge(p) })
		}
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) { resources.RecordSurge(v) })
	case plan.RecordRetired:
		return recordRetired(ctx, w, s.Volumes)
	default:
		return noExecutor(step)
	}
}

func recordRetired(ctx context.Context, w *writer, volumes []string) error {
	for _, name := range volumes {
		if err := changeVolume(ctx, w, name, resources.RecordRetired); err != nil {
			return err
		}
	}
	return nil
}

// seal records that the member ran, on its volume first. Every Pod that is created for it from then on is sealed from
// the start.
func seal(ctx context.Context, w *writer, s plan.Seal) error {
	if s.Volume == "" {
		return changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) {
			resources.RecordPodStarted(p)
			resources.Seal(p, s.Incarnation, s.Restarts)
		})
	}
	err := changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) {
		if v.Annotations[resources.AnnotationStarted] == "" {
			resources.RecordStarted(v, s.Incarnation.ClusterID)
			resources.RecordPlacement(v, v.Spec.VolumeName, "")
		}
	})
	if err != nil {
		return err
	}
	return changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) { resources.Seal(p, s.Incarnation, s.Restarts) })
}

// adopt makes the EtcdCluster own the Pod, and with it the data of an ephemeral member.
func adopt(ctx context.Context, w *writer, s plan.Adopt) error {
	return own(ctx, w, ownerLives, func(ctx context.Context, w *writer, owned bool) error {
		return changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) { resources.SetOwner(p, w.cluster, owned) })
	})
}

func setRetiring(ctx context.Context, w *writer, s plan.Retire, retiring bool) error {
	if s.Volume != "" {
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) {
			resources.RecordRetiring(v, retiring)
			resources.RecordEvidence(v, s.Evidence)
		})
	}
	return changePod(ctx, w, s.Name, s.PodUID, func(p *corev1.Pod) { resources.RecordPodRetiring(p, retiring) })
}

func changeVolume(ctx context.Context, w *writer, name string, mutate func(*corev1.PersistentVolumeClaim)) error {
	v := &corev1.PersistentVolumeClaim{}
	v.Namespace, v.Name = w.cluster.Namespace, name
	return w.change(ctx, v, "", func() { mutate(v) })
}

func changePod(ctx context.Context, w *writer, name string, uid types.UID, mutate func(*corev1.Pod)) error {
	p := &corev1.Pod{}
	p.Namespace, p.Name = w.cluster.Namespace, name
	return w.change(ctx, p, uid, func() { mutate(p) })
}

package act

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/operator/steps"
)

// record writes what a step records on volumes and Pods.
func record(ctx context.Context, w *writer, step steps.Step) error {
	switch s := step.(type) {
	case steps.Seal:
		return seal(ctx, w, s)
	case steps.RecordPlacement:
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) {
			member.RecordPlacement(v, s.PersistentVolume, s.Node)
		})
	case steps.RecordDrain:
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) { member.RecordDrain(v, s.Drain) })
	case steps.RecordVolumeVersion:
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) { member.RecordVersion(v, s.Version) })
	case steps.RecordPeerURL:
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) { member.RecordPeerURL(v, s.PeerURL) })
	case steps.RecordSizeInSpec:
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) { member.RecordSizeInSpec(v, s.Size) })
	case steps.RecordCopies:
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) { member.RecordCopies(v, s.Copies) })
	case steps.Adopt:
		return adopt(ctx, w, s)
	case steps.MarkVoter:
		return changePod(ctx, w, s.Member, s.PodUID, member.SetVoter)
	case steps.RefreshCertificates:
		return changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) { member.SetCertificates(p, s.Revision) })
	case steps.RecordCompared:
		return recordCompared(ctx, w, s)
	case steps.UpdateStart:
		return changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) { member.SetStart(p, s.Start) })
	case steps.Retire:
		return setRetiring(ctx, w, s, true)
	case steps.Resume:
		return setRetiring(ctx, w, steps.Retire{Name: s.Name, Volume: s.Volume, PodUID: s.PodUID}, false)
	case steps.RecordSurge:
		if s.Volume == "" {
			return changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) { member.RecordSurge(p) })
		}
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) { member.RecordSurge(v) })
	case steps.RecordRetired:
		return recordRetired(ctx, w, s)
	default:
		return steerClients(ctx, w, step)
	}
}

func recordCompared(ctx context.Context, w *writer, s steps.RecordCompared) error {
	return changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) {
		if member.RecordCompared(p, s.Container); !s.TooLarge {
			member.EnableCheck(p)
		}
	})
}

func recordRetired(ctx context.Context, w *writer, s steps.RecordRetired) error {
	retire := func(v *corev1.PersistentVolumeClaim) {
		if member.RecordRetired(v); s.Diverged {
			member.RecordEvidence(v, true)
			metadata.SetFlag(v, metadata.AnnotationDiverged, true)
		}
	}
	for _, name := range s.Volumes {
		if err := changeVolume(ctx, w, name, retire); err != nil {
			return err
		}
	}
	return nil
}

// seal records that the member ran, on its volume first. Every Pod that is created for it from then on is sealed from
// the start.
func seal(ctx context.Context, w *writer, s steps.Seal) error {
	if s.Volume == "" {
		return changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) {
			member.RecordPodStarted(p)
			member.Seal(p, s.Incarnation, s.Restarts)
		})
	}
	err := changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) {
		if v.Annotations[metadata.AnnotationStarted] == "" {
			member.RecordStarted(v, s.Incarnation.ClusterID)
			member.RecordPlacement(v, v.Spec.VolumeName, "")
		}
	})
	if err != nil {
		return err
	}
	return changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) { member.Seal(p, s.Incarnation, s.Restarts) })
}

// adopt makes the EtcdCluster own the Pod, and with it the data of an ephemeral member.
func adopt(ctx context.Context, w *writer, s steps.Adopt) error {
	return own(ctx, w, ownerLives, func(ctx context.Context, w *writer, owned bool) error {
		return changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) { metadata.SetOwner(p, w.cluster, owned) })
	})
}

func setRetiring(ctx context.Context, w *writer, s steps.Retire, retiring bool) error {
	if s.Volume != "" {
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) {
			member.RecordRetiring(v, retiring)
			member.RecordEvidence(v, s.Evidence)
			metadata.SetFlag(v, metadata.AnnotationDiverged, s.Diverged)
		})
	}
	return changePod(ctx, w, s.Name, s.PodUID, func(p *corev1.Pod) { member.RecordPodRetiring(p, retiring) })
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

package act

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/operator/steps"
)

// steerClients does the steps that decide which Pods get clients.
func steerClients(ctx context.Context, w *writer, step steps.Step) error {
	switch s := step.(type) {
	case steps.LabelForClients:
		return changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) {
			p.Labels = metadata.Merge(p.Labels, map[string]string{metadata.LabelClients: string(s.Clients)})
		})
	case steps.Withdraw:
		return client.IgnoreNotFound(changePod(ctx, w, s.Member, s.PodUID, member.Withdraw))
	case steps.Readmit:
		return changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) {
			v.Annotations = metadata.WithBackoff(v.Annotations, metadata.AnnotationDefragmentationRestart, s.Backoff)
		})
	default:
		return noExecutor(step)
	}
}

package act

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// addAttemptToBackoff adds an attempt to the backoff in an annotation.
func addAttemptToBackoff(obj metav1.Object, annotation string, now time.Time, target string) {
	next := state.ParseBackoff(obj.GetAnnotations(), annotation).Next(now, target)
	obj.SetAnnotations(state.WithBackoff(obj.GetAnnotations(), annotation, next))
}

// recordRestart counts a restart in the backoff annotation of the member's PVC, before the Pod is deleted.
func recordRestart(ctx context.Context, w *writer, now time.Time, s steps.DeletePod) error {
	return changeVolume(ctx, w, s.Record.Volume, func(v *corev1.PersistentVolumeClaim) {
		addAttemptToBackoff(v, s.Record.Annotation, now, string(s.UID))
	})
}

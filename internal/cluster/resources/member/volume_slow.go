package member

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// RecordSlowRestart records that the Pod is about to be deleted because its member is slow.
func RecordSlowRestart(pvc *corev1.PersistentVolumeClaim, at time.Time, pod types.UID) {
	metadata.SetAnnotation(pvc, metadata.AnnotationSlowRestart, at.UTC().Format(time.RFC3339)+" "+string(pod))
}

func slowRestart(pvc *corev1.PersistentVolumeClaim) (time.Time, types.UID) {
	when, pod, _ := strings.Cut(pvc.Annotations[metadata.AnnotationSlowRestart], " ")
	at, _ := time.Parse(time.RFC3339, when) // what cannot be read counts as no restart
	return at, types.UID(pod)
}

package member

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// RecordRestart records a restart in the annotation of its purpose.
func RecordRestart(pvc *corev1.PersistentVolumeClaim, annotation string, r state.Restart) {
	metadata.SetAnnotation(pvc, annotation, strings.TrimSpace(r.At.UTC().Format(time.RFC3339)+" "+string(r.Pod)))
}

func recordedRestart(pvc *corev1.PersistentVolumeClaim, annotation string) state.Restart {
	when, pod, _ := strings.Cut(pvc.Annotations[annotation], " ")
	at, _ := time.Parse(time.RFC3339, when) // what cannot be read counts as no restart
	return state.Restart{At: at, Pod: types.UID(pod)}
}

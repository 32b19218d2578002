package member

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestRecordRestart_Format(t *testing.T) {
	at := time.Date(2026, 12, 28, 9, 30, 0, 0, time.UTC)
	for _, row := range []struct {
		annotation, key, value string
		restart                state.Restart
	}{
		{metadata.AnnotationSlowRestart, "quorate.dev/slow-restart", "2026-12-28T09:30:00Z uid-1", state.Restart{At: at, Pod: "uid-1"}},
		{metadata.AnnotationDefragmentationRestart, "quorate.dev/defragmentation-restart", "2026-12-28T09:30:00Z", state.Restart{At: at}},
	} {
		pvc := &corev1.PersistentVolumeClaim{}
		if got := recordedRestart(pvc, row.annotation); got != (state.Restart{}) {
			t.Errorf("a PVC of an earlier release records %v", got)
		}
		RecordRestart(pvc, row.annotation, row.restart)
		if got := pvc.Annotations[row.key]; got != row.value {
			t.Errorf("%s is %q, want %q", row.key, got, row.value)
		}
		if got := recordedRestart(pvc, row.annotation); got != row.restart {
			t.Errorf("read %v, want %v", got, row.restart)
		}
	}
}

package member

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
)

func TestSlowRestart_Format(t *testing.T) {
	pvc, want := &corev1.PersistentVolumeClaim{}, time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	if at, pod := slowRestart(pvc); !at.IsZero() || pod != "" {
		t.Errorf("without a record: %s, %q", at, pod)
	}
	RecordSlowRestart(pvc, want, "uid-1")
	if got := pvc.Annotations["quorate.dev/slow-restart"]; got != "2026-01-02T03:04:05Z uid-1" {
		t.Errorf("the record is %q", got)
	}
	if at, pod := slowRestart(pvc); !at.Equal(want) || pod != "uid-1" {
		t.Errorf("it is read as %s, %q", at, pod)
	}
}

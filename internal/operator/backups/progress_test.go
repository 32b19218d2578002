package backups

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

var now = time.Date(2026, 1, 31, 12, 0, 0, 0, time.UTC)

// tested is the Pod of a restore test that exited this long ago.
func tested(code int32, message string, ago time.Duration) corev1.Pod {
	return corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{metadata.ComponentLabel: jobs.ComponentArchiveKeeper}},
		Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{
			Name: jobs.ArchiveContainer, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
				ExitCode: code, Message: message, StartedAt: metav1.NewTime(now.Add(-ago)), FinishedAt: metav1.NewTime(now.Add(-ago)),
			}},
		}}},
	}
}

func TestAssess_ReportsNewestFailure(t *testing.T) {
	t.Parallel()
	a := &Archive{Object: &v1alpha1.EtcdArchive{}, Pods: []corev1.Pod{
		tested(1, "newer", time.Hour), tested(1, "older", 2*time.Hour), tested(0, "", 3*time.Hour),
	}}
	a.Assess()
	if a.Failed.Message != "newer" || !a.LastTestEnd().Equal(now.Add(-time.Hour)) {
		t.Errorf("the last failure is %q, and the last test finished at %s", a.Failed.Message, a.LastTestEnd())
	}
	a.Pods = append(a.Pods, tested(0, "", time.Minute))
	a.Assess()
	if a.Failed != nil {
		t.Errorf("after a success, the last failure is %q", a.Failed.Message)
	}
}

func TestAssess_LateCopyIsNoBackup(t *testing.T) {
	t.Parallel()
	for age, stored := range map[time.Duration]bool{29 * time.Minute: true, 31 * time.Minute: false} {
		b := &Backup{Object: &v1alpha1.EtcdBackup{}, Now: now.Add(time.Hour)}
		b.Object.CreationTimestamp = metav1.NewTime(now.Add(-age))
		b.Pods = []corev1.Pod{tested(0, `{"lineage":"l","time":"2026-01-31T12:00:00Z"}`, 0)}
		b.Assess()
		if (b.Made != nil) != stored || (b.Late != nil) == stored {
			t.Errorf("after %s, the result is %+v", age, b.Result)
		}
	}
}

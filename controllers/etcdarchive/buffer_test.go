package etcdarchive

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func TestReadBuffer_SilentArchiverCostsOneTimeout(t *testing.T) {
	t.Parallel()
	queries, a := 0, shopArchive("")
	r := &Reconciler{Query: func(context.Context, string, time.Time) (report.Report, error) {
		queries++
		return report.Report{}, context.DeadlineExceeded
	}}
	seen := observation{silent: map[string]error{}, cluster: &v1alpha1.EtcdCluster{}, pods: []corev1.Pod{{
		ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{metadata.ComponentLabel: jobs.ComponentArchiver}},
		Status:     corev1.PodStatus{Phase: corev1.PodRunning, PodIP: "127.0.0.1"},
	}}}
	seen.cluster.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAvailable, Status: "False"}}
	r.readBuffer(t.Context(), a, seen)
	if err := r.askContinuous(t.Context(), a, &seen); err != nil || queries != 1 || seen.waiting == nil {
		t.Errorf("%d queries found %v (%v), want one query and a problem", queries, seen.waiting, err)
	}
}

package backups

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/test/kubetest"
)

// Never change these values: CronJobs hold them.
func TestReadSettings_StoredFormat(t *testing.T) {
	t.Parallel()
	const stored = `{"podTemplate":{"spec":{"nodeSelector":{"pool":"etcd"}}},"image":{"repository":"mirror/etcd"},` +
		`"inheritedMetadata":{"labels":{"team":"shop"}}}`
	keeper := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{
		Namespace: "shop", Name: "demo-archive-keeper", Annotations: map[string]string{"quorate.dev/cluster-settings": stored},
	}}
	a := &v1alpha1.EtcdArchive{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "demo"}}
	s, err := ReadSettings(t.Context(), kubetest.New(t, keeper), a)
	if err != nil || s == nil {
		t.Fatalf("got %v, %v", s, err)
	}
	again := &batchv1.CronJob{}
	if s.Record(again); again.Annotations[jobs.AnnotationSettings] != stored {
		t.Errorf("they are recorded as %s", again.Annotations[jobs.AnnotationSettings])
	}
}

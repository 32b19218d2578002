package etcdarchive

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestStatus_BlamesDestinationOnlyWhileEtcdIsAvailable(t *testing.T) {
	t.Parallel()
	const destination, cluster = "spec.destination", "the cluster's status"
	for available, tt := range map[metav1.ConditionStatus]struct{ want, not string }{
		metav1.ConditionTrue:  {destination, cluster},
		metav1.ConditionFalse: {cluster, destination},
	} {
		c := &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "demo"}}
		c.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAvailable, Status: available}}
		a := &v1alpha1.EtcdArchive{Spec: v1alpha1.EtcdArchiveSpec{ClusterName: "demo"}}
		for _, at := range []time.Time{now, now.Add(10 * time.Minute)} {
			a.Status = status(a, observation{now: at, cluster: c, report: reported(time.Hour, "deadline exceeded")})
		}
		got := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionActionRequired)
		if got.Status != metav1.ConditionTrue || !strings.Contains(got.Message, tt.want) || strings.Contains(got.Message, tt.not) {
			t.Errorf("with Available=%s, ActionRequired is %s: %s", available, got.Status, got.Message)
		}
	}
}

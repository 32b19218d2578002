package status

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

// A paused cluster is Ready unless the pause blocks a change.
func TestStatus_Paused(t *testing.T) {
	authentication := func(s *v1alpha1.EtcdClusterSpec) {
		s.Access = &v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationEnabled)}
	}
	for name, tc := range map[string]struct {
		cluster *statetest.Builder
		want    metav1.ConditionStatus
	}{
		"at rest":                  {statetest.Formed(3), metav1.ConditionTrue},
		"a crashed member":         {statetest.Formed(3).Crash(1), metav1.ConditionFalse},
		"more replicas":            {statetest.Formed(3).Replicas(5), metav1.ConditionFalse},
		"a pending restart":        {statetest.Formed(3).Outdate(1), metav1.ConditionFalse},
		"authentication to enable": {statetest.Formed(3).Spec(authentication), metav1.ConditionFalse},
		"not started yet":          {statetest.Fresh(), metav1.ConditionFalse},
	} {
		c := tc.cluster.Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) }).Build()
		s := Of(c, plan.Next(c), nil).Status
		if got := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady); got.Status != tc.want ||
			got.Reason != v1alpha1.ReasonPaused {
			t.Errorf("%s: Ready is %s with reason %s, want %s with reason Paused", name, got.Status, got.Reason, tc.want)
		}
	}
}

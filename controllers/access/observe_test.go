package access

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestHeld_WhileAnyPlainMemberMayAnswer(t *testing.T) {
	for name, tt := range map[string]struct {
		plain state.Pod
		held  bool
	}{
		"a voter":           {state.Pod{Voter: true, IP: "192.0.2.1"}, true},
		"a stopping voter":  {state.Pod{Voter: true, IP: "192.0.2.1", Terminating: true}, true},
		"a learner":         {state.Pod{IP: "192.0.2.1"}, true},
		"a Pod that exited": {state.Pod{Finished: true}, false},
	} {
		o := world()
		o.cluster.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionTrue}}
		o.addPod(tt.plain)
		if got := o.whyCannotChangeUsers(); (got != "") != tt.held {
			t.Errorf("%s without certificates: held is %q", name, got)
		}
	}
}

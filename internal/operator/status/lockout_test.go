package status

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

func TestStatus_AuthEnabledManuallyRequiresAction(t *testing.T) {
	c := statetest.Formed(3).TLS().With(func(c *state.Cluster) { c.Etcd.ClientsLockedOut = true }).Build()
	s := Of(c, plan.Next(c), nil).Status
	action := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionActionRequired)
	if action.Reason != v1alpha1.ReasonAuthEnabledManually || !strings.Contains(action.Message, "demo-client-tls") ||
		!strings.Contains(action.Message, "kubectl -n default exec demo-0 -- etcdctl --user=root:PASSWORD auth disable") {
		t.Errorf("ActionRequired is %+v, want the cause and a command", action)
	}
	if meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady) {
		t.Error("the cluster is Ready, although its clients are locked out")
	}
}

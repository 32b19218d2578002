package controllers

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

// It is also reported while a member is down.
func TestStatus_MajorityOnOneNode(t *testing.T) {
	together := func() *statetest.Builder {
		return statetest.Formed(3).Member(1, func(m *state.Member) { m.Pod.Node, m.Volume.Node = "node-0", "node-0" })
	}
	for name, test := range map[string]struct {
		cluster *statetest.Builder
		node    string
		ready   bool
	}{
		"apart":           {statetest.Formed(3), "", true},
		"a single member": {statetest.Formed(1), "", true},
		"together":        {together(), "node-0", true},
		"without its Pod": {together().NoPod(1), "node-0", false},
	} {
		c := test.cluster.Build()
		s := status(c, plan.Next(c), outcome{})
		metric := measure(c, &s, nil)[series{of: clusterMajority, labels: [4]string{"node"}}]
		node, ready := ptr.Deref(s.Quorum.MajorityNode, ""), meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady)
		if node != test.node || metric != number(test.node != "") || ready != test.ready {
			t.Errorf("%s: majorityNode %q, metric %v, Ready %t; want %q and Ready %t", name, node, metric, ready, test.node, test.ready)
		}
	}
}

func TestStatus_AuthEnabledManuallyRequiresAction(t *testing.T) {
	c := statetest.Formed(3).TLS().With(func(c *state.Cluster) { c.Etcd.ClientsLockedOut = true }).Build()
	s := status(c, plan.Next(c), outcome{})
	action := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionActionRequired)
	if action.Reason != v1alpha1.ReasonAuthEnabledManually || !strings.Contains(action.Message, "demo-client-tls") ||
		!strings.Contains(action.Message, "kubectl -n default exec demo-0 -- etcdctl --user=root:PASSWORD auth disable") {
		t.Errorf("ActionRequired is %+v, want the cause and a command", action)
	}
	if meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady) {
		t.Error("the cluster is Ready, although its clients are locked out")
	}
}

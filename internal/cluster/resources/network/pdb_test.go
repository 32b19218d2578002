package network

import (
	"testing"

	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/resources/spectest"
)

// A member that catches up is not ready. With AlwaysAllow a drain could take it although the majority needs it.
func TestPDB_UnhealthyPodEvictionPolicy(t *testing.T) {
	got := ptr.Deref(PDB(spectest.Cluster(), 2).Spec.UnhealthyPodEvictionPolicy, "")
	if got != policyv1.IfHealthyBudget {
		t.Errorf("the eviction policy for unhealthy Pods is %q, want %q", got, policyv1.IfHealthyBudget)
	}
}

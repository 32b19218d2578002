package plan_test

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

// An owner reference from an ephemeral cluster would have the garbage collector delete volumes that Retain keeps.
func TestGuards_EphemeralCluster_LeavesRetainedVolumesAlone(t *testing.T) {
	c := statetest.Formed(3).Build()
	c.Object.Spec.Storage.Ephemeral = &v1alpha1.EphemeralStorage{}
	d := plan.Next(c)
	if d.Step != nil || len(d.Ensures) > 0 {
		t.Errorf("step %v and ensures %v, want nothing to be done", d.Step, d.Ensures)
	}
	if problemsDiffer([]string{"InvalidSpec with action: " + c.Members[0].Volume.Name + " | storage.ephemeral"}, d.Problems.Blockers()) != "" {
		t.Errorf("blocked %v, want InvalidSpec that names the volumes", d.Problems.Blockers())
	}
}

package plan_test

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

// An owner reference from an ephemeral cluster would have the garbage collector delete volumes that Retain keeps.
func TestEphemeralCluster_LeavesRetainedVolumesAlone(t *testing.T) {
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

// A terminating PVC exists only as long as its Pod does: deleting the Pod would delete the data.
func TestTerminatingPVC_PodIsNotDeleted(t *testing.T) {
	for _, finished := range []bool{false, true} {
		b := statetest.Formed(3).Crash(1).Member(1, func(m *state.Member) {
			m.Volume.Terminating, m.Pod.Applied, m.Pod.Finished = true, "an older template", finished
		})
		if d := plan.Next(b.Build()); d.Step != nil {
			t.Errorf("finished %t: step %v, want none", finished, d.Step)
		}
	}
}

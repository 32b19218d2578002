package status_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/status"
)

func TestAvailable_AfterARestoreInPlace(t *testing.T) {
	for hibernated, want := range map[bool]string{false: v1alpha1.ReasonRestoring, true: v1alpha1.ReasonHibernated} {
		c := statetest.Formed(1).NoPod(0).Unlisted().Restoring(&state.Restore{}).Build()
		c.Object.Spec.Hibernated = &hibernated
		c.Latch.Since, c.Latch.Token, c.Latch.Generation = c.Now, c.Reseeds[0].To, c.Reseeds[0].Generation
		conditions := status.Of(c, plan.Decision{}, nil).Status.Conditions
		if got := meta.FindStatusCondition(conditions, v1alpha1.ConditionAvailable); got.Reason != want {
			t.Errorf("hibernated is %t: got %s (%s), want %s", hibernated, got.Reason, got.Message, want)
		}
	}
}

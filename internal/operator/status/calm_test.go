package status

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

func TestProgressing_KeptVolumeIsNoAlarm(t *testing.T) {
	c := statetest.Formed(3).LeftoverVolume(1, true).Build()
	c.Leftovers.Volumes[0].Evidence = true
	got := meta.FindStatusCondition(Of(c, plan.Next(c), nil).Status.Conditions, v1alpha1.ConditionProgressing)
	if got.Status != metav1.ConditionFalse || got.Reason != v1alpha1.ReasonAsSpecified ||
		!strings.Contains(got.Message, c.Leftovers.Volumes[0].Name) {
		t.Errorf("got %+v, want AsSpecified with the PVC's name", got)
	}
}

func TestDegraded_NotForAnotherMembersWarning(t *testing.T) {
	c := statetest.Formed(3).NoPod(2).Member(1, func(m *state.Member) {
		m.OOMKill = &state.OOMKill{At: statetest.Now.Add(-time.Minute), Memory: reasons.Memory{Limit: 1 << 30}}
	}).Build()
	s := Of(c, plan.Next(c), nil).Status
	if !reasons.Due(s.Waits[0]) || meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionDegraded) {
		t.Errorf("the restart of demo-2 counts as a failure: %+v", s.Conditions)
	}
}

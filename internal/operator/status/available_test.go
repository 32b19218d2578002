package status

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

// Chaos seed 7129 cuts the operator off when a hibernation has stopped one member of three.
func TestAvailable_UnknownWhileUnreachableMembersMayServe(t *testing.T) {
	hibernated := func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = new(true) }
	wasAsleep := func(c *state.Cluster) {
		c.Object.Status.Conditions = []metav1.Condition{
			{Type: v1alpha1.ConditionAvailable, Reason: v1alpha1.ReasonHibernated},
		}
	}
	for name, cluster := range map[string]*statetest.Builder{
		"hibernating": statetest.Formed(3).Spec(hibernated).NoPod(2).Unreachable(0, 1).Unlisted(),
		"waking":      statetest.Formed(3).Unreachable(0, 1, 2).Unlisted().With(wasAsleep),
		"starting for the first time": statetest.Formed(3).Unreachable(0, 1, 2).Unlisted().
			With(func(c *state.Cluster) { c.Latch.Formed = false }),
	} {
		t.Run(name, func(t *testing.T) {
			c := cluster.Build()
			s := Of(c, plan.Next(c), nil).Status
			got := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionAvailable)
			if got.Status != metav1.ConditionUnknown || got.Reason != v1alpha1.ReasonObservationFailed {
				t.Errorf("Available is %s %s: %s, want Unknown ObservationFailed", got.Status, got.Reason, got.Message)
			}
			if len(s.Waits) != 1 || s.Waits[0].Reason != reasons.Unreachable.Reason {
				t.Errorf("status.waits is %+v, want only MembersUnreachable", s.Waits)
			}
			for _, cond := range s.Conditions {
				if strings.Contains(cond.Message, "no quorum") {
					t.Errorf("%s claims what the operator cannot know: %s", cond.Type, cond.Message)
				}
			}
		})
	}
}

func TestProgressing_NoticeFollowsTheHibernationMessage(t *testing.T) {
	notice := reasons.HelmReleaseUnreadable.With("too large")
	var d plan.Decision
	d.Hibernated = "all members are stopped"
	got := progressingCondition(d, reasons.Problems{notice}).Message
	if !strings.HasPrefix(got, "all members are stopped") || !strings.Contains(got, "too large") {
		t.Errorf("got %q, want the hibernation and the notice", got)
	}
}

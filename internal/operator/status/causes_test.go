package status

import (
	"errors"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

func TestStatus_KnownCauseRequiresActionAfterAMinute(t *testing.T) {
	t.Parallel()
	rejected := reasons.OfError(errors.New("failed quota: team: must specify limits.memory for: etcd")).
		ShownAs(v1alpha1.ReasonActionFailed, "create Pod: forbidden")
	for name, test := range map[string]struct {
		cluster        *statetest.Builder
		failed         reasons.Problems
		reason, advice string
	}{
		"a member is cut off from its peers": {
			cluster: statetest.Formed(3).Member(1, func(m *state.Member) { m.Probe.Leader, m.Pod.Ready = 0, false }),
			reason:  "MemberIsolated", advice: "port 2380 to and from its Pod on node node-1",
		},
		"a member still names an old leader, as with a hung disk": {
			cluster: statetest.Formed(3).Member(1, func(m *state.Member) { m.Probe.Leader, m.Pod.Ready = m.ID, false }),
			reason:  v1alpha1.ReasonNone,
		},
		"the kubelet cannot lower a memory limit": {
			cluster: statetest.Formed(3).Member(1, func(m *state.Member) {
				m.Pod.Resize = state.Resize{Pending: "in progress", Failure: "limit below current usage"}
			}),
			reason: "ResizeFailed", advice: "limit below current usage (affects demo-1). Set spec.podTemplate",
		},
		"a quota rejects the Pods that would restore the quorum": {
			cluster: statetest.Formed(3).NoPod(1, 2).Unlisted().NotServing(), failed: reasons.Problems{rejected},
			reason: "QuotaExceeded", advice: "requires Pods to set limits.memory. Add the missing values",
		},
	} {
		c := test.cluster.Build()
		c.Object.Status = Of(c, plan.Next(c), test.failed).Status
		if meta.IsStatusConditionTrue(c.Object.Status.Conditions, v1alpha1.ConditionActionRequired) {
			t.Errorf("%s: action is required before it could clear by itself", name)
		}
		c.Now = c.Now.Add(time.Minute)
		later := Of(c, plan.Next(c), test.failed).Status
		action := meta.FindStatusCondition(later.Conditions, v1alpha1.ConditionActionRequired)
		if action.Reason != test.reason || !strings.Contains(action.Message, test.advice) {
			t.Errorf("%s: ActionRequired is %s: %s", name, action.Reason, action.Message)
		}
	}
}

func TestAvailable_OverloadedMemberHasNotLostQuorum(t *testing.T) {
	for name, overload := range map[string]func(*state.Member){
		"entries wait to be applied": func(m *state.Member) { m.Probe.Committed += 4000 },
		"its database is locked":     func(m *state.Member) { m.Probe = state.Probe{Late: true, PingTime: time.Millisecond} },
	} {
		c := statetest.Formed(1).Member(0, overload).
			Member(0, func(m *state.Member) { m.Pod.WasReady, m.Pod.Ready = true, false }).Build()
		c.Etcd.Serving, c.Etcd.Listed, c.Etcd.ReadLate = false, false, true
		s := Of(c, plan.Next(c), nil).Status
		for _, kind := range []string{v1alpha1.ConditionAvailable, v1alpha1.ConditionReady} {
			if cond := meta.FindStatusCondition(s.Conditions, kind); cond.Reason != v1alpha1.ReasonOverloaded {
				t.Errorf("%s: %+v", name, cond)
			}
		}
	}
}

func TestDegraded_MemberThatHasServedIsNotStarting(t *testing.T) {
	c := statetest.Formed(3).Member(1, func(m *state.Member) {
		m.Probe, m.Pod.WasReady, m.Pod.Ready, m.Pod.RunningFor = state.Probe{Late: true}, true, false, 40*time.Second
	}).Build()
	s := Of(c, plan.Next(c), nil).Status
	for _, kind := range []string{v1alpha1.ConditionDegraded, v1alpha1.ConditionReady} {
		if cond := meta.FindStatusCondition(s.Conditions, kind); cond.Reason != v1alpha1.ReasonMemberUnhealthy {
			t.Errorf("%+v", cond)
		}
	}
}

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

package status

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

func TestStatus_Authentication(t *testing.T) {
	for name, tt := range map[string]struct {
		change        func(*state.Cluster)
		ready, action string
	}{
		"as specified":    {func(*state.Cluster) {}, "AsSpecified", "None"},
		"not enabled yet": {func(c *state.Cluster) { c.Authentication.Enabled = false }, "AuthChanging", "None"},
		"after a restore": {func(c *state.Cluster) { c.Authentication.ClusterID = "old" }, "AuthChanging", "None"},
		"stuck": {func(c *state.Cluster) {
			c.Authentication.Enabled, c.Progressed = false, c.Now.Add(-time.Hour)
		}, "AuthChanging", "NoProgress: no progress"},
		"waiting for a rotation": {func(c *state.Cluster) {
			c.Authentication.Problem = reasons.Wait(v1alpha1.ReasonAuthChanging, "it stays on")
			c.Progressed = c.Now.Add(-time.Hour)
		}, "AuthChanging", "None"},
		"refused": {func(c *state.Cluster) {
			c.Authentication.Problem = reasons.AuthChangeRefused.With("it stays on").Do(reasons.RotateCAs)
		}, "AuthChangeRefused", "AuthChangeRefused: Rotate the CAs"},
		"a member with a bypass": {func(c *state.Cluster) {
			c.Members[1].Probe.Version = "3.6.13"
		}, "", "PermissionsNotEnforced: etcd 3.6.13 lets a restricted user"},
		"a spec with a bypass": {func(c *state.Cluster) {
			c.Object.Spec.Version = new("3.5.35")
		}, "", `PermissionsNotEnforced: {"spec":{"version":"3.5.37"}}`},
	} {
		c := statetest.Formed(3).TLS().Build()
		c.Object.Spec.Access = &v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationEnabled)}
		c.Authentication = state.Authentication{Enabled: true, ClusterID: metadata.FormatID(c.Etcd.ClusterID)}
		tt.change(c)
		s := Of(c, plan.Next(c), nil).Status
		ready := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady)
		action := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionActionRequired)
		reason, words, _ := strings.Cut(tt.action, ": ")
		if tt.ready != "" && (ready.Reason != tt.ready || (ready.Status == metav1.ConditionTrue) != (tt.ready == "AsSpecified")) ||
			action.Reason != reason || !strings.Contains(action.Message, words) {
			t.Errorf("%s: Ready is %+v, and ActionRequired %+v", name, ready, action)
		}
	}
}

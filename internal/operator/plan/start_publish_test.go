package plan_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// A learner that has its data is restarted only if that saves time.
func TestLearner_RestartOnlyIfFaster(t *testing.T) {
	after := func(d time.Duration) func(*state.Cluster, *state.Member) {
		return func(_ *state.Cluster, m *state.Member) { m.Pod.RunningFor = d }
	}
	for name, row := range map[string]struct {
		change   func(*state.Cluster, *state.Member)
		restarts bool
	}{
		"it has just started":          {after(time.Second), true},
		"etcd is about to try again":   {after(5 * time.Second), false},
		"etcd has just tried again":    {after(15 * time.Second), false},
		"that attempt was lost, too":   {after(17 * time.Second), true},
		"the database is large":        {func(c *state.Cluster, _ *state.Member) { c.Members[0].Probe.DBSize = 500e6 }, false},
		"something else keeps it down": {after(71 * time.Second), false},
		"the data has not arrived":     {func(_ *state.Cluster, m *state.Member) { m.Process = state.Process{} }, false},
		"its image has no alias":       {func(_ *state.Cluster, m *state.Member) { m.Pod.ImageAlias = "" }, false},
		"it may have been promoted":    {func(_ *state.Cluster, m *state.Member) { m.Pod.Voter = true }, false},
		"it votes":                     {func(_ *state.Cluster, m *state.Member) { m.Learner = false }, false},
		"a long election timeout": {func(c *state.Cluster, m *state.Member) {
			c.Object.Spec.Etcd = &v1alpha1.EtcdOptions{ElectionTimeout: &metav1.Duration{Duration: 5 * time.Second}}
			m.Pod.RunningFor = 5 * time.Second
		}, true},
	} {
		applied := func(time.Time) state.Process { return state.Process{SnapshotApplied: true} }
		c := silenced(statetest.Formed(3).Replicas(5).Learner(3).Launch(3).Run(3).Seal(3), applied, 3).Build()
		m := c.Learner()
		m.Started, m.Pod.ImageAlias, m.Pod.RunningFor = true, "alias", time.Second
		row.change(c, m)
		d := plan.Next(c)
		if _, restarts := d.Step.(steps.RestartLearner); restarts != row.restarts {
			t.Errorf("%s: the step is %v, want a restart: %t", name, d.Step, row.restarts)
		}
	}
}

package plan_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestSpace_Defragmentation_OnRequest(t *testing.T) {
	asked := func(b *statetest.Builder, in time.Duration) *statetest.Builder {
		return b.With(annotated(v1alpha1.AnnotationDefragment, statetest.Now.Add(in).Format(time.RFC3339)))
	}
	small := func() *statetest.Builder {
		return asked(statetest.Formed(3).Volumes("8Gi").Database("10Mi", "9Mi", 0, 1, 2), -time.Minute)
	}
	large := func() *statetest.Builder { return draining(small().Database("1Gi", "1000Mi", 0, 1, 2)).PDB(3) }
	doneAgo := func(ago time.Duration) func(*state.Member) {
		return func(m *state.Member) {
			m.Volume.DefragmentationRestart = state.Backoff{At: statetest.Now.Add(-ago), Count: 4}
		}
	}
	never := func(s *v1alpha1.EtcdClusterSpec) {
		s.Maintenance = &v1alpha1.MaintenanceSpec{Defragmentation: &v1alpha1.Defragmentation{Mode: new(v1alpha1.DefragmentationDisabled)}}
	}
	noRoom := func(c *state.Cluster) {
		for name := range c.RestartRisks {
			c.RestartRisks[name] = "a waiting Pod would take its room"
		}
	}
	joined := func(m *state.Member) { m.Volume.Created = statetest.Now }
	for name, row := range map[string]struct {
		cluster    *statetest.Builder
		step, says string
	}{
		"below the thresholds":       {cluster: small(), step: "defragment demo-1"},
		"with the mode Disabled":     {cluster: small().Spec(never), step: "defragment demo-1"},
		"during a backoff":           {cluster: small().Member(1, doneAgo(time.Hour)), step: "defragment demo-1"},
		"each member once":           {cluster: small().Member(1, doneAgo(time.Second)), step: "defragment demo-2"},
		"not a member that is newer": {cluster: small().Member(0, joined).Member(1, joined).Member(2, joined)},
		"a large member restarts":    {cluster: large(), step: "delete Pod demo-1"},
		"through the gate":           {cluster: large().With(noRoom), says: "a waiting Pod would take its room"},
		"with room for the copy":     {cluster: large().Database("7Gi", "7Gi", 0, 1, 2), says: "no space for a copy"},
		"while all are healthy":      {cluster: small().Unreachable(2), says: "waits until all members are healthy"},
		"not the only member":        {cluster: asked(statetest.Formed(1), 0), says: "only member would be down"},
		"not before its time":        {cluster: asked(small(), time.Hour), says: "is scheduled for"},
		"not without a time":         {cluster: small().With(annotated(v1alpha1.AnnotationDefragment, "now")), says: `"now" is not a timestamp`},
	} {
		d, step := plan.Next(row.cluster.Build()), ""
		if d.Step != nil {
			step = d.Step.String()
		}
		says := func(p reasons.Problem) bool { return strings.Contains(p.Text(), row.says) }
		if step != row.step || (row.says != "" && !slices.ContainsFunc(d.Problems, says)) {
			t.Errorf("%s: the step is %q, with %v; want %q, with %q", name, step, d.Problems, row.step, row.says)
		}
	}
}

func TestSpace_Defragmentation_MissedRequestIsTriedAgain(t *testing.T) {
	request := statetest.Now.Add(-10 * time.Minute)
	for attempts, owes := range map[int]bool{1: true, 2: true, 3: false} {
		c := withoutClients(3*time.Minute).Member(1, func(m *state.Member) { m.Volume.DefragmentationRestart.Count = attempts }).
			With(annotated(v1alpha1.AnnotationDefragment, request.Format(time.RFC3339))).Build()
		for _, s := range plan.Next(c).Ensures {
			if readmit, is := s.(steps.Readmit); is {
				c.Members[1].Volume.DefragmentationRestart = readmit.Backoff
			}
		}
		if m := c.Members[1]; m.AwaitsDefragmentation() || c.IsDefragmentationRequested(m) != owes {
			t.Errorf("after %d restarts in vain, the record is %+v, and the member should owe it: %t", attempts, m.Defragmentations(), owes)
		}
	}
}

package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func (m takeoverCase) answers(answer *state.TakeoverSourceStatus) takeoverCase {
	return m.and(func(c *state.Cluster, _ *state.Reseed) {
		c.Source = &state.TakeoverSource{Answer: answer, Err: "connection refused"}
	})
}

// returned means that the source has proven its data for the current spec.
func (m takeoverCase) returned() takeoverCase {
	return m.and(func(c *state.Cluster, r *state.Reseed) {
		r.Takeover.Return = &state.RollbackSourceProof{At: c.Now, Generation: c.Object.Generation}
	})
}

func (m takeoverCase) withoutPods() takeoverCase {
	return m.and(func(c *state.Cluster, _ *state.Reseed) {
		for i := range c.Members {
			c.Members[i].Pod = nil
		}
	})
}

func TestTakeover_RollBack(t *testing.T) {
	asked := func(answer *state.TakeoverSourceStatus) takeoverCase {
		return tookOver().rollBack(true).answers(answer)
	}
	stopped := func(answer *state.TakeoverSourceStatus) takeoverCase { return asked(answer).returned().withoutPods() }
	givenUp := func(resumed bool) takeoverCase {
		return stopped(&state.TakeoverSourceStatus{Revision: 41}).rollBack(false).and(func(_ *state.Cluster, r *state.Reseed) {
			r.Takeover.RolledBack, r.Takeover.Resumed = true, resumed
		})
	}
	intact, empty := &state.TakeoverSourceStatus{Fenced: true, Revision: 40}, &state.TakeoverSourceStatus{Revision: 99}
	record, first := tookOver().record().Object, tookOver().Build().Members[0].Pod
	stop := steps.DeletePod{Name: first.Name, UID: first.UID, Why: "the cluster returns to the source"}
	askedAgain := asked(nil).returned().and(func(c *state.Cluster, _ *state.Reseed) { c.Object.Generation += 2 })
	unrecorded := stopped(nil).and(func(c *state.Cluster, _ *state.Reseed) { c.Reseeds = nil })
	for name, tt := range map[string]struct {
		cluster *state.Cluster
		step    steps.Step
		reason  string
	}{
		"the members serve until the source responds": {asked(nil).Build(), nil, v1alpha1.ReasonStartSource},
		"an empty source stops no member":             {asked(empty).Build(), nil, v1alpha1.ReasonTakeOverRefused},
		"the proof is recorded first":                 {asked(intact).Build(), steps.RecordReturn{Record: record}, ""},
		"then the members stop":                       {asked(nil).returned().Build(), stop, ""},
		"an earlier rollback's proof does not count":  {askedAgain.Build(), nil, v1alpha1.ReasonStartSource},
		"a long stop needs an administrator": {
			asked(nil).returned().after(90 * time.Second).Build(), stop, v1alpha1.ReasonSourceStillFenced,
		},
		"it asks for a source that fails again": {stopped(nil).Build(), nil, v1alpha1.ReasonStartSource},
		"the fence proves the data":             {stopped(intact).Build(), steps.RecordRollBack{Record: record}, ""},
		"a revision proves nothing":             {stopped(empty).Build(), nil, v1alpha1.ReasonTakeOverRefused},
		"the record decides, not the spec":      {givenUp(false).Build(), steps.ResumeSource{Record: record}, ""},
		"no member starts from then on":         {givenUp(true).Build(), nil, v1alpha1.ReasonRolledBack},
		"nor without the record":                {unrecorded.Build(), nil, v1alpha1.ReasonTakeOverRefused},
	} {
		if d := plan.Next(tt.cluster); d.Step != tt.step || tt.reason != "" && d.Problems.Find(tt.reason) == nil {
			t.Errorf("%s: got %v and %q", name, d.Step, heard(d.Problems.Blockers()))
		}
	}
}

func TestTakeover_RecordFollowsReclaimPolicy(t *testing.T) {
	c := tookOver().and(func(c *state.Cluster, r *state.Reseed) {
		r.Owner = statetest.UID
		for i := range c.Members {
			c.Members[i].Volume.Owner = ""
		}
	}).Build()
	if d := plan.Next(c); !d.Proposes(steps.ApplyOwners{}) {
		t.Errorf("the record would be deleted with a cluster whose volumes are kept: %v", d.Ensures)
	}
}

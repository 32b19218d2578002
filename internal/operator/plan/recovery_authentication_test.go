package plan_test

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
)

func authenticated(i *state.Inspection) { i.Report.Authentication = true }

func onlyArchiveLeft() *statetest.Builder {
	return statetest.Formed(3).Lose(0, 1, 2).Archive("vault", archivedAt(450))
}

func TestRecovery_LossPlan_NamesMissingAccessSpec(t *testing.T) {
	archive := func() *statetest.Builder { return onlyArchiveLeft().Report(authenticated) }
	says := func(to v1alpha1.Authentication) func(*state.Cluster) {
		return func(c *state.Cluster) { c.Object.Spec.Access = &v1alpha1.AccessSpec{Authentication: &to} }
	}
	hadIt := func(c *state.Cluster) { c.Object.Status.Authentication = new(v1alpha1.AuthenticationEnabled) }
	for name, tt := range map[string]struct {
		cluster *statetest.Builder
		want    string
	}{
		"an archive":                  {archive(), "archive/vault has authentication enabled, but the spec does not ask for it, so a recovery from that source fails"},
		"a volume":                    {lostQuorum().Report(authenticated), "turns it off"},
		"data without authentication": {onlyArchiveLeft(), ""},
		"an older source":             {lostQuorum().Archive("vault", archivedAt(450)).Report(authenticated), ""},
		"Enabled":                     {archive().With(says(v1alpha1.AuthenticationEnabled)), ""},
		"Disabled":                    {archive().With(says(v1alpha1.AuthenticationDisabled)), ""},
		"a cluster that still has it": {archive().With(hadIt), ""},
	} {
		first := quorumloss.DescribePlan(tt.cluster.Build(), lossOf(t, tt.cluster))[0]
		if strings.Contains(first, "spec.access") != (tt.want != "") || !strings.Contains(first, tt.want) {
			t.Errorf("%s: the plan begins with %q, want %q", name, first, tt.want)
		} else if tt.want != "" {
			t.Log(first)
		}
	}
}

func TestRecovery_RefusedForMissingAccessSpec_AdvisesToAddIt(t *testing.T) {
	b := onlyArchiveLeft().Report(authenticated)
	loss := lossOf(t, b)
	c := b.Consent(loss.ID, "demo-0", "demo-1", "demo-2").Recover(loss, "demo-0", "demo-1", "demo-2").Seeded().Build()
	r := c.Reseeds[0]
	r.Volume.Started, c.Inspections = false, nil
	r.SeedPod = &state.SeedPod{
		Pod: "restore", Spec: jobs.HelperSpec(jobs.SeedPod(c, *r)), Failure: "refused", Refused: true,
	}
	if got := actionRequired(c, 0).Message; !strings.Contains(got, `"authentication":"Enabled"`) {
		t.Errorf("ActionRequired says %q, and the step is %v", got, plan.Next(c).Step)
	}
	c.Object.Spec.Access = &v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationEnabled)}
	if got := actionRequired(c, 0).Message; strings.Contains(got, "has failed") {
		t.Errorf("after the edit, ActionRequired says %q", got)
	}
}

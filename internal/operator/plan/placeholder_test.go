package plan_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// placeholderOn gives demo-1 a current placeholder, which is pending if the node is empty.
func placeholderOn(node string) func(*state.Cluster) {
	return func(c *state.Cluster) {
		p := jobs.ParsePlaceholder(jobs.PlaceholderPod(c, state.PlaceholderRequest{Member: "demo-1", Leaving: []string{"demo-1"}}))
		p.UID, p.Node, p.Created = "placeholder-uid", node, c.Now.Add(-time.Minute)
		c.Placeholders = []state.Placeholder{p}
	}
}

func afterShortage(c *state.Cluster) {
	c.Shortages = map[uint64]state.Shortage{c.Members[1].ID: {Seen: true}}
}

func refusesPlaceholder(c *state.Cluster) { c.PlaceholderRefusal = "exceeded quota: team" }
func acceptsReplacement(c *state.Cluster) { c.ReplacementDryRun = &state.DryRun{} }
func refusesReplacement(c *state.Cluster) {
	c.ReplacementDryRun = &state.DryRun{Refusal: "exceeded quota: team"}
}

func TestPlaceholder_Lifetime(t *testing.T) {
	short := func(d time.Duration) *statetest.Builder { return downFor(d).Member(1, onHungNode).With(withoutRoom) }
	asking := func() *statetest.Builder { return short(25 * time.Minute).With(placeholderOn("")) }
	spec := func(edit func(*v1alpha1.EtcdClusterSpec)) func(*state.Cluster) {
		return func(c *state.Cluster) { edit(&c.Object.Spec) }
	}
	manual := spec(func(s *v1alpha1.EtcdClusterSpec) { s.Repair = &v1alpha1.RepairSpec{Mode: new(v1alpha1.RepairManual)} })
	zoneDown := func(c *state.Cluster) { c.Nodes["neighbor"] = state.Node{Zone: "a"} }
	relapse := func(c *state.Cluster) {
		c.Shortages = map[uint64]state.Shortage{c.Members[1].ID: {Seen: true, Relapse: true}}
	}
	edited := func(c *state.Cluster) {
		c.Latch.Template = member.SpecTemplate(c)
		inThreeZones(&c.Object.Spec)
	}
	aged := func(c *state.Cluster) { c.Placeholders[0].Created = c.Now.Add(-10 * time.Minute) }
	young := func(c *state.Cluster) { c.Placeholders[0].Created = c.Now.Add(-time.Second) }
	important := func(c *state.Cluster) {
		c.Object.Spec.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{PriorityClassName: new("high")}}
		c.Latch.Template = member.SpecTemplate(c)
	}
	awaitingProof := func() *statetest.Builder { return downFor(6 * time.Minute).With(important).With(placeholderOn("")) }
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		want    string
	}{
		"a reboot costs no node":           {short(19 * time.Minute), ""},
		"it asks ten minutes early":        {short(20 * time.Minute), "create"},
		"and at once after a relapse":      {short(time.Minute).With(relapse), "create"},
		"a new node is tried at once":      {downFor(6 * time.Minute).With(afterShortage), "create"},
		"room needs none":                  {downFor(4 * time.Minute), ""},
		"nor does manual repair":           {short(time.Hour).With(manual), ""},
		"nor a local volume":               {short(time.Hour).Member(1, func(m *state.Member) { m.Volume.PV.Zonal = false }), ""},
		"nor a required zone that is down": {short(time.Hour).Spec(inThreeZones).With(zoneDown), ""},
		"it stays while it is needed":      {asking(), ""},
		"and while its node boots":         {short(25 * time.Minute).Spec(inThreeZones).With(placeholderOn("")).With(zoneDown), ""},
		"the member has recovered":         {statetest.Formed(3).With(placeholderOn("")), "delete"},
		"repair becomes manual":            {asking().With(manual), "delete"},
		"the cluster is paused":            {asking().With(spec(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) })), "delete"},
		"or hibernated":                    {asking().With(spec(func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = new(true) })), "delete"},
		"another voter restarts":           {asking().Terminate(2), "delete"},
		"its Pod has failed":               {short(25 * time.Minute).With(placeholderOn("node-0")).With(func(c *state.Cluster) { c.Placeholders[0].Finished = true }), "renew"},
		"its node has failed":              {short(25 * time.Minute).With(placeholderOn("node-1")), "renew"},
		"it was just put on a dead node":   {short(25 * time.Minute).With(placeholderOn("node-1")).With(young), ""},
		"it may preempt on a new node":     {awaitingProof().With(acceptsReplacement), "renew"},
		"but not before the dry run":       {awaitingProof(), ""},
		"nor if that has failed":           {awaitingProof().With(refusesReplacement), ""},
		"nor during the wait":              {downFor(4 * time.Minute).With(important).With(acceptsReplacement).With(placeholderOn("")), ""},
		"nor if only its own node fits":    {short(time.Hour).With(important).With(acceptsReplacement).With(placeholderOn("")), ""},
		"nor once it has a node":           {downFor(6 * time.Minute).With(important).With(acceptsReplacement).With(placeholderOn("node-0")), ""},
		"an edit makes room":               {asking().With(edited).With(func(c *state.Cluster) { c.NoRoom, c.RoomOnlyForSpec = false, true }), "renew"},
		"the proven template has its turn": {asking().With(edited), ""},
		"and then the spec":                {asking().With(edited).With(aged), "renew"},
		"one template waits for good":      {asking().With(aged), ""},
	} {
		t.Run(name, func(t *testing.T) {
			got := ""
			for _, s := range plan.Next(row.cluster.Build()).Ensures {
				switch s := s.(type) {
				case steps.DeleteHelper:
					got += "delete"
				case steps.CreatePlaceholder:
					got += map[bool]string{true: "create", false: "renew"}[s.Replaces == ""]
				}
			}
			if got != row.want {
				t.Errorf("the ensures %q the placeholder, want %q", got, row.want)
			}
		})
	}
}

func TestPlaceholder_DryRunComesBeforeTheRemoval(t *testing.T) {
	c := downFor(time.Hour).Build()
	c.Latch.Template = member.SpecTemplate(c)
	inThreeZones(&c.Object.Spec)
	launches := plan.Next(c).Needs.Replacement
	if len(launches) != 2 || launches[0].Start.Template != c.Latch.Template || launches[1].Start.Template != "" || !launches[0].First {
		t.Errorf("the dry runs are %+v, want a new member with the proven template, and then with the spec", launches)
	}
	for unanswered, asks := range map[bool]bool{false: true, true: false} {
		c.ReplacementDryRun = &state.DryRun{Refusal: "the cause", Unanswered: unanswered}
		d := plan.Next(c)
		named := slices.ContainsFunc(d.Problems, func(p reasons.Problem) bool { return strings.Contains(p.Message, "the cause") })
		if d.Step != nil || !named || (d.Problems.Find(v1alpha1.ReasonMemberLost) != nil) != asks {
			t.Errorf("unanswered %t: the step is %v, and the problems are %v", unanswered, d.Step, d.Problems)
		}
	}
}

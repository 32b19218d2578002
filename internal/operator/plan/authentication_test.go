package plan_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestAuthentication_PlainClients_AliasesBlockNothing(t *testing.T) {
	b := statetest.Formed(3).TLSFor(v1alpha1.TLSSpec{PlainClients: new(true)})
	c := b.Build()
	for _, m := range c.Members {
		m.Pod.Applied = member.Applied(c.Object, statetest.Version)
	}
	c.Etcd.AuthenticationOff = true
	c.Aliases = []state.Alias{{Name: "free"}, {Name: "switched", Foreign: true}, {Name: "helm", Foreign: true, Switch: "this"}}
	d := plan.Next(c)
	var problems []string
	for _, problem := range d.Problems.Warnings() {
		problems = append(problems, problem.Cause.Reason+" "+problem.Subject)
	}
	if d.Step != nil || len(d.Problems.Blockers()) > 0 || !slices.Equal(problems, []string{"AliasNotSwitched helm", "PlainTextOpen "}) {
		t.Errorf("the step is %v, it waits for %q, and reports %q", d.Step, heard(d.Problems.Blockers()), problems)
	}
	if s, _ := ensureLike(d, steps.ApplyServices{}).(steps.ApplyServices); len(s.Aliases) != 1 || s.Aliases[0].Name != "free" {
		t.Errorf("it keeps Services for %+v, want only the name that is free", s.Aliases)
	}
}

func TestAuthentication_PlainClients_ReportedUntilHTTPIsClosed(t *testing.T) {
	for _, open := range []bool{true, false} {
		c := statetest.Formed(3).TLS().Build()
		c.Etcd.AuthenticationOff = true
		if open {
			c.Members[0].Pod.Args = []string{"--listen-client-urls=http://0.0.0.0:2379,https://0.0.0.0:2379"}
		}
		problems := plan.Next(c).Problems.Warnings()
		if got := len(problems) == 1 && strings.Contains(problems[0].Advice().String(), "closes http"); got != open {
			t.Errorf("with a member that accepts http (%t), it reports %v", open, problems)
		}
	}
}

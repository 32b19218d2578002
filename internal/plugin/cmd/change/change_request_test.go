package change

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/cli/clitest"
)

// stalled has a rollout that needs action at demo-2.
func stalled() *v1alpha1.EtcdCluster {
	c := clitest.Demo()
	for i := range c.Status.Members {
		c.Status.Members[i].Role = v1alpha1.RoleVoter
	}
	c.Status.ObservedGeneration = new(c.Generation)
	c.Status.Waits = []v1alpha1.Wait{{
		Reason: "ImageNotFound", Message: "no image", Action: new("Correct it"), Members: []string{"demo-2"}, ActionRequired: new(true),
	}}
	c.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionActionRequired, Status: metav1.ConditionTrue, Reason: "ImageNotFound", Message: "no image"},
		{Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonRollingOut, Message: "no image. It waits behind demo-2"},
	}
	return c
}

func TestRequest_Withdrawn(t *testing.T) {
	for annotation, request := range map[string]func(context.Context, *cli.Plugin) error{
		v1alpha1.AnnotationReplaceMember: func(ctx context.Context, p *cli.Plugin) error {
			return replace(ctx, p, cli.ChangeOptions{Yes: true}, "demo", "demo-1")
		},
		v1alpha1.AnnotationPreferredLeader: func(ctx context.Context, p *cli.Plugin) error {
			return moveLeader(ctx, p, cli.ChangeOptions{}, "demo", "demo-1", false)
		},
	} {
		for _, tt := range []struct {
			end, former string
			interrupt   time.Duration
		}{{"manual action", "", time.Hour}, {"exit status 1", "earlier", 5 * time.Second}} {
			t.Run(annotation+" with "+tt.end, func(t *testing.T) {
				c := stalled()
				c.Annotations = map[string]string{annotation: tt.former}
				p, said := clitest.New(t, c, "")
				synctest.Test(t, func(t *testing.T) {
					ctx, cancel := context.WithTimeout(t.Context(), tt.interrupt)
					defer cancel()
					if err := request(ctx, p); err == nil || !strings.Contains(err.Error(), tt.end) {
						t.Errorf("%v, want %s", err, tt.end)
					}
				})
				c, err := p.Cluster(t.Context(), "demo")
				if err != nil || c.Annotations[annotation] != tt.former || !strings.Contains(said.String(), "It waits behind demo-2") {
					t.Errorf("want the reason for the wait, and the annotation %q again (%v):\n%s", tt.former, err, said)
				}
			})
		}
	}
}

func TestReplacement_BesideAStalledRollout(t *testing.T) {
	c := stalled()
	r := &replacement{before: stalled(), old: c.Status.Members[0], voters: 3}
	expect := func(when string, advances, done bool) {
		t.Helper()
		if _, isDone := r.done(c); r.advances(c) != advances || isDone != done {
			t.Errorf("%s: want advances %t and done %t", when, advances, done)
		}
	}
	expect("queued", false, false)
	c.Status.Members = append(c.Status.Members, v1alpha1.MemberStatus{Name: "demo-3", ID: new("3"), Role: v1alpha1.RoleLearner})
	expect("the learner copies the data", true, false)
	c.Status.Waits[0].Members = []string{"demo-2", "demo-3"}
	expect("the learner cannot start either", false, false)
	c.Status.Members[3].Role, c.Status.Members[3].Health = v1alpha1.RoleVoter, v1alpha1.HealthHealthy
	expect("the learner is promoted", true, false)
	c.Status.Members = c.Status.Members[1:]
	expect("the old member is removed", true, true)
}

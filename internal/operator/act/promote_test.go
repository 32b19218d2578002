package act

import (
	"context"
	"slices"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/steps"
	"github.com/quorate/quorate/test/kubetest"
)

func (c *rememberedClient) Promote(context.Context, uint64) error {
	c.dialer.asked = append(c.dialer.asked, "certificate")
	return nil
}

// The operator signs in as root only if authentication is enabled and it cannot reach the leader.
func TestPromote_ThroughFollowerUsesPassword(t *testing.T) {
	enabled := new(v1alpha1.AuthenticationEnabled)
	for name, test := range map[string]struct {
		silent int
		auth   *v1alpha1.Authentication
		want   string
	}{
		"the leader answers":         {2, enabled, "certificate"},
		"authentication is disabled": {0, nil, "certificate"},
		"the leader does not answer": {0, enabled, "root:secret"},
	} {
		b := statetest.Formed(3).Learner(3).Unreachable(test.silent).Leader(0)
		c := b.Build()
		c.Object.Status.Authentication = test.auth
		dialer := &remembered{cluster: c}
		e := &Executor{
			Etcd: dialer, Client: kubetest.New(t, jobs.RootUserSecret(c.Object, jobs.RootUser{Password: "secret"})),
			PromoteAs: func(_ context.Context, to etcd.Target, user, password string, _ uint64) error {
				if to.PodUID != string(c.Members[1].Pod.UID) {
					t.Errorf("%s: the request went to Pod %s, want demo-1", name, to.PodUID)
				}
				dialer.asked = append(dialer.asked, user+":"+password)
				return nil
			},
		}
		if err := e.membership(t.Context(), c, steps.Promote{ID: b.ID(3)}); err != nil || !slices.Equal(dialer.asked, []string{test.want}) {
			t.Errorf("%s: promoted with %v (%v), want %s", name, dialer.asked, err, test.want)
		}
	}
}

package act

import (
	"context"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/steps"
	"github.com/quorate/quorate/test/kubetest"
)

func (c *rememberedClient) Promote(context.Context, uint64) error {
	c.dialer.asked = append(c.dialer.asked, "certificate")
	return nil
}

// createPod creates the Pod that a promotion labels as a voter.
func createPod(t *testing.T, e *Executor, c *state.Cluster, name string) {
	t.Helper()
	pod := &corev1.Pod{}
	pod.Namespace, pod.Name = c.Object.Namespace, name
	if err := e.Client.Create(t.Context(), pod); err != nil {
		t.Fatal(err)
	}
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
		e.Live, e.Expect = e.Client, NewExpectations(e.Client, e.Client, time.Now)
		createPod(t, e, c, "demo-3")
		if err := e.Do(t.Context(), c, steps.Promote{Name: "demo-3", ID: b.ID(3)}); err != nil || !slices.Equal(dialer.asked, []string{test.want}) {
			t.Errorf("%s: promoted with %v (%v), want %s", name, dialer.asked, err, test.want)
		}
	}
}

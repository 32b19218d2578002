//go:build e2e

package e2e

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

func TestJourney_InvalidSpecRefusedAndMembersKeepRunning(t *testing.T) {
	t.Parallel()
	world := newWorld(t)
	foreign := map[string]string{"app": "of-somebody-else"}
	theirs := &corev1.Service{
		Namespace: world.namespace, Name: metadata.PeerServiceName("demo"), Labels: foreign,
		Spec: corev1.ServiceSpec{Selector: foreign, Ports: []corev1.ServicePort{{Port: 80}}},
	}
	world.must(world.Client.Create(world.ctx, theirs))
	c := world.create("demo", spec(1))
	c.leavesAlone(theirs)
	c.must(c.Client.Delete(c.ctx, theirs))
	c.ready()

	ids, pod := c.ids(), c.pod("demo-0")
	w := c.write()
	c.refusesAtOnce()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Replicas = new(int32(3))
		s.Etcd = &v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{{Name: "max-request-bytes", Value: "7"}}}
	})
	obj := c.condition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonInvalidSpec)
	if status := framework.ShortStatus(obj); !strings.Contains(status, "spec.etcd.extraArgs[max-request-bytes]") {
		t.Errorf("the status does not name what is wrong with the spec: %s", status)
	}
	c.condition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonInvalidSpec)
	c.condition(v1alpha1.ConditionAvailable, metav1.ConditionTrue, v1alpha1.ReasonSingleMember)
	c.event(v1alpha1.ReasonInvalidSpec)
	w.continues()
	c.sameMembers(ids)
	if got := c.pod("demo-0"); got.UID != pod.UID {
		c.broken("the running Pod was replaced because of a spec that is refused")
	}
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Etcd = nil })
	c.ready()
	w.nothingLost()
}

// refusesAtOnce checks the edits that the API server rejects by the schema.
func (c *cluster) refusesAtOnce() {
	c.t.Helper()
	generation := c.get().Generation
	for what, test := range map[string]struct {
		args []string
		want string
	}{
		"an even number of members with kubectl scale": {
			args: []string{"scale", "etcd", "demo", "--replicas=2"}, want: "replicas must be 1, 3, 5 or 7",
		},
		"no members with kubectl scale": {
			args: []string{"scale", "etcd", "demo", "--replicas=0"}, want: "spec.replicas",
		},
		"a flag that belongs to the operator": {
			args: []string{"patch", "etcd", "demo", "--type=merge", "-p",
				`{"spec":{"etcd":{"extraArgs":[{"name":"force-new-cluster","value":"true"}]}}}`},
			want: "this flag cannot be set",
		},
		"an etcd that is too old": {
			args: []string{"patch", "etcd", "demo", "--type=merge", "-p", `{"spec":{"version":"3.5.9"}}`},
			want: "version must be 3.5.32 or later",
		},
	} {
		if _, err := c.tryKubectl(test.args...); err == nil || !strings.Contains(err.Error(), test.want) {
			c.t.Errorf("%s: kubectl gives\n%v\nwant a refusal that says %q", what, err, test.want)
		}
	}
	if got := c.get().Generation; got != generation {
		c.t.Errorf("the spec was changed (generation %d, was %d) although every edit was to be refused", got, generation)
	}
}

//go:build e2e

package e2e

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

func TestPlainText_CreateScaleAndRepair(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(1, withTLS(mode(v1alpha1.TLSDisabled))))
	obj := c.ready()
	for _, endpoint := range obj.Status.Endpoints {
		if !strings.HasPrefix(endpoint, "http://") {
			t.Errorf("the endpoint %s is not plain HTTP", endpoint)
		}
	}
	if obj.Status.TLS != nil {
		t.Errorf("the status reports certificates: %v", obj.Status.TLS)
	}
	var secrets corev1.SecretList
	c.must(c.Client.List(c.ctx, &secrets, client.InNamespace(c.namespace)))
	if len(secrets.Items) > 0 {
		t.Errorf("there are %d Secrets, want none", len(secrets.Items))
	}
	w := c.write()
	c.scale(3)
	c.ready()
	ids := c.ids()
	w.continues()

	for name, member := range map[string]string{"a follower": c.follower(), "the leader": c.leader()} {
		old := c.pod(member)
		c.deletePod(member, 0)
		c.replaced(old)
		t.Logf("%s is back", name)
		w.continues()
	}
	c.sameMembers(ids)
	if got := c.etcdctl("demo-1", "get", "/", "--prefix", "--keys-only"); !strings.Contains(got, w.writer.Prefix()) {
		t.Errorf("etcdctl in demo-1 does not see what was written:\n%s", got)
	}
	c.scale(1)
	c.ready()
	w.continues()
	w.nothingLost()
	w.gapAtMost(tolerable)
}

func TestTLS_CannotBeDisabled(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	before := c.ready()
	d := c.fill()
	_, err := c.tryKubectl("patch", "etcd", "demo", "--type=merge", "-p", `{"spec":{"tls":{"mode":"Disabled"}}}`)
	if err == nil || !strings.Contains(err.Error(), "tls.mode cannot be changed to Disabled") {
		t.Errorf("kubectl patch gives\n%v\nwant a refusal that mentions Disabled", err)
	}
	c.delete()
	c.onlyLeft(map[string]int{"PersistentVolumeClaim": 3, "ConfigMap": 1})

	c.createAgain(spec(3, withTLS(mode(v1alpha1.TLSDisabled))))
	obj := c.condition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonInvalidSpec)
	const refusal = "this cluster already uses TLS"
	if status := framework.ShortStatus(obj); !strings.Contains(status, refusal) {
		t.Errorf("the status does not say %q: %s", refusal, status)
	}
	pods, err := c.members.Pods(c.ctx)
	c.must(err)
	if len(pods) > 0 {
		t.Errorf("%d Pods were started in a mode that is refused", len(pods))
	}

	c.edit(withTLS(mode(v1alpha1.TLSManaged)))
	c.ready()
	c.sameCluster(before)
	c.holds(d)
}

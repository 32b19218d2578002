//go:build e2e

package e2e

import (
	"context"
	"testing"

	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/quorate/quorate/internal/cluster/resources/member"
)

// The budget of the only copy refuses every eviction. The plugin reports that to a user who may only evict. That user
// can restart the member once the cluster allows evictions, as the upgrade notes say.
func TestPlugin_RestartsTheOnlyMember(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(1))
	c.localOnly()
	c.ready()
	c.isProtectedFromEvictions(1)
	written, onCall := c.fill(), c.userWithPermissionsOf("restart")
	restart := func(flags ...string) (restarted bool, err error) {
		before := c.pod("demo-0").UID
		said, err := c.Run(c.ctx, append([]string{c.plugin(), "-n", c.namespace, "restart", "demo", "demo-0"}, flags...)...)
		t.Log(said, err)
		c.ready()
		c.holds(written)
		return c.pod("demo-0").UID != before, err
	}
	if restarted, err := restart("--kubeconfig", onCall); restarted || lacking(errorText(err), []string{"not restarted"}) != "" {
		t.Errorf("without the permission to patch: restarted is %t, and the error %v", restarted, err)
	}
	if restarted, err := restart(); !restarted || err != nil {
		t.Errorf("as the administrator: restarted is %t, and the error %v", restarted, err)
	}
	c.allowEvictions()
	if restarted, err := restart("--kubeconfig", onCall); !restarted || err != nil {
		t.Errorf("with evictions allowed: restarted is %t, and the error %v", restarted, err)
	}
}

func (c *cluster) allowEvictions() {
	c.t.Helper()
	c.kubectl("patch", "etcdclusters.quorate.dev", c.key.Name, "--type=merge", "-p",
		`{"spec":{"podTemplate":{"metadata":{"annotations":{"`+member.AnnotationSafeToEvict+`":"true"}}}}}`)
	c.eventually("waiting until the PDB is gone", settle, func(ctx context.Context) string {
		if err := c.Client.Get(ctx, c.key, &policyv1.PodDisruptionBudget{}); !apierrors.IsNotFound(err) {
			return "it is still there, or unknown: " + errorText(err)
		}
		return ""
	})
	c.ready()
}

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
	"github.com/quorate/quorate/test/framework/source"
)

// The rollback is requested in the spec, as with GitOps, and the plugin finishes it. The source is then taken over again.
func TestAdopt_RollbackAndSecondTakeover(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	plugin := w.plugin()
	old := w.bitnami(sourceImage, 3, sessionTTL) // they need their Pod names back to find each other
	asks := func(c *cluster, reason string, proof *advice.Proof) *advice.Proof {
		t.Helper()
		c.asksFor(reason)
		proof.Asked(c.get())
		return proof
	}
	c := w.create(source.Name, spec(1, old.adopting, func(s *v1alpha1.EtcdClusterSpec) { s.ClientService = nil }))
	rename := asks(c, v1alpha1.ReasonTakeOverRefused, advice.Follows(t, reasons.RenameCluster))
	c.delete()
	c = old.imported(plugin)
	old.adopt(plugin, c)
	old.takenOverBy(c)
	rename.Resolved(c.get())

	old.source.Kubeconfig = w.userWithPermissionsOf("adopt")
	copied := *c.get().Status.TakeOver.CopiedRevision
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Adopt.RollBack = new(true) })
	start := asks(c, v1alpha1.ReasonStartSource, advice.Follows(t, reasons.StartSource.Action))
	ctx, cancel := w.within(2 * settle)
	defer cancel()
	output, err := old.source.Adopt(ctx, plugin, c.key.Name, "--rollback")
	w.must(err)
	if t.Log(output); !strings.Contains(output, fmt.Sprint("from revision ", copied)) {
		t.Errorf("the plugin does not say that the source continues from revision %d", copied)
	}
	w.eventually("writing to the source through its Service", settle, func(ctx context.Context) string {
		return errorText(old.source.AsRoot(ctx, old.source.Endpoint, func(ctx context.Context, etcd *clientv3.Client) error {
			answer, err := etcd.Put(ctx, "/back", "again")
			if err == nil && answer.Header.ClusterId != old.before.ClusterID {
				w.broken("cluster %x accepts writes after the rollback", answer.Header.ClusterId)
			}
			return err
		}))
	})

	// Git takes the request back.
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Adopt.RollBack = nil })
	cleanUp := asks(c, v1alpha1.ReasonRolledBack, advice.Follows(t, reasons.RolledBack.Action))
	c.leftRunning(c.pod(source.Name + "-0"))
	c.delete()

	old = w.inUse(old.source, sessionTTL)
	again := w.create("again", spec(1, old.adopting))
	old.adopt(plugin, again)
	old.takenOverBy(again)
	start.Resolved(again.get())
	cleanUp.Resolved(again.get())
}

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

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
	start := asks(c, v1alpha1.ReasonStartSource, advice.Follows(t, reasons.StartSourceForRollback))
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

func TestAdopt_RollbackToSourceThatCannotStart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	plugin := w.plugin()
	old := w.bitnami(sourceImage, 1, safeTTL)
	c := old.imported(plugin)
	old.source.Kubeconfig = w.userWithPermissionsOf("adopt")
	old.adopt(plugin, c)
	c.ready()
	serving := c.pod("demo-0")

	w.kubectl("set", "image", "statefulset/"+source.Name, "etcd=registry.example/withdrawn")
	ctx, interrupt := w.within(30 * time.Second)
	defer interrupt()
	output, err := old.source.Adopt(ctx, plugin, c.key.Name, "--rollback")
	if t.Log(output); err == nil {
		t.Fatal("the rollback succeeded without a source")
	}
	cancel := advice.Follows(t, reasons.CancelRollback)
	c.asksFor(v1alpha1.ReasonStartSource)
	cancel.Asked(c.get())
	w.must(old.clients.Writing(w.ctx))
	old.adopt(plugin, c, "--cancel-rollback")
	old.takenOverBy(c)
	cancel.Resolved(c.get())
	c.sameContainer(serving)
	if now := old.stateAt(old.source.Member(0)); now.ClusterID == old.before.ClusterID {
		w.broken("the Pod name leads to the source after the rollback was canceled")
	}

	w.kubectl("set", "image", "statefulset/"+source.Name, "etcd="+sourceImage)
	old.adopt(plugin, c, "--rollback")
	c.recordIsOwned(v1alpha1.ReclaimDelete, true)
	record := c.recordIsOwned(v1alpha1.ReclaimRetain, false)
	c.await("waiting until the cluster may be deleted", func(obj *v1alpha1.EtcdCluster) string {
		if obj.Status.ReclaimPolicy != nil {
			return "the status does not show yet that Retain is in effect"
		}
		return ""
	})

	// The volumes come back from a backup of the namespace, but the record does not.
	deleted := c.delete()
	w.must(w.Client.Delete(w.ctx, record))
	c.createAgain(deleted.Spec)
	if why := lacking(c.asksFor(v1alpha1.ReasonTakeOverRefused), []string{"no record"}); why != "" {
		t.Error(why)
	}
	w.staysSo("no member starts next to the source", 5*time.Second, func(context.Context) string {
		return w.kubectl("get", "pods", "-l", "quorate.dev/cluster=demo", "-o", "name")
	})
}

// recordIsOwned sets the policy, and waits until the takeover's record would be deleted with the cluster, or kept.
func (c *cluster) recordIsOwned(policy v1alpha1.ReclaimPolicy, want bool) (record *corev1.ConfigMap) {
	c.t.Helper()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Storage.ReclaimPolicy = &policy })
	c.eventually("waiting until the record follows "+string(policy), settle, func(ctx context.Context) string {
		var list corev1.ConfigMapList
		c.must(c.Client.List(ctx, &list, client.InNamespace(c.namespace)))
		for i, cm := range list.Items {
			if cm.Annotations["quorate.dev/take-over"] != "" && len(cm.OwnerReferences) > 0 == want {
				record = &list.Items[i]
				return ""
			}
		}
		return "there is no such record"
	})
	return record
}

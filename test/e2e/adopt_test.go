//go:build e2e

package e2e

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/framework/source"
)

func TestAdopt_SourceStaysFencedAfterRestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	plugin := w.plugin()
	old := w.bitnami(sourceImage, 3, safeTTL)
	old.source.Kubeconfig = w.userWithPermissionsOf("import")
	c := old.imported(plugin)
	old.tried(c)
	old.source.Kubeconfig = w.userWithPermissionsOf("adopt")
	stayedAttached := w.watchHandover()
	old.adopt(plugin, c)
	stayedAttached()
	old.takenOverBy(c)
	kept, copied := c.fill(), *c.get().Status.TakeOver.CopiedRevision

	// Replacing the StatefulSet, as `helm upgrade --force` does, removes its scheduling gate. The old members get their
	// names back first, so that the test can ask each of them.
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.ClientService.PodNames = nil })
	w.must(old.source.ApplyAgain(w.ctx))
	c.asksFor(v1alpha1.ReasonSourceRunning)
	for member := range 3 {
		endpoint := old.source.Member(member)
		if now := old.stateAt(endpoint); now.ClusterID != old.before.ClusterID || now.Revision != copied {
			w.broken("%s is cluster %s at revision %d, want %s at %d", endpoint, now.ID(), now.Revision, old.before.ID(), copied)
		}
		err := old.source.AsRoot(w.ctx, endpoint, func(ctx context.Context, etcd *clientv3.Client) error {
			_, err := etcd.Put(ctx, "/late", "write")
			return err
		})
		if !errors.Is(err, rpctypes.ErrCorrupt) {
			w.broken("a write to %s returned %v, want %v", endpoint, err, rpctypes.ErrCorrupt)
		}
	}
	c.ready()
	c.holds(kept)

	// After the release is uninstalled, the operator provides the old name.
	w.kubectl("delete", "statefulset/"+source.Name, "service/"+source.Name, "service/"+source.Name+"-headless")
	c.await("waiting until the warning is gone", func(obj *v1alpha1.EtcdCluster) string {
		for _, cond := range obj.Status.Conditions {
			if cond.Type == v1alpha1.ConditionActionRequired && cond.Status != metav1.ConditionFalse {
				return framework.ShortStatus(obj)
			}
		}
		return ""
	})
	if now := old.stateAt(old.source.Endpoint); now.Revision <= copied {
		w.broken("the old name leads to cluster %s at revision %d, want the new cluster", now.ID(), now.Revision)
	}
}

func TestAdopt_Etcd34FromDebian(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	plugin := w.plugin()
	old := w.bitnami(w.loadEtcd34(), 1, sessionTTL)
	c := old.imported(plugin)
	old.tried(c)
	if got := *c.get().Status.TakeOver.SourceVersion; !strings.HasPrefix(got, "3.4.") {
		t.Errorf("the source's version is %s, want 3.4", got)
	}
	old.adopt(plugin, c)
	old.takenOverBy(c)
}

// loadEtcd34 packs Debian's programs with the libraries that they need, and returns the name of the image.
func (w *world) loadEtcd34() string {
	w.t.Helper()
	const image = "quorate.test/debian/etcd:v3.4.23"
	etcd, tarball := os.Getenv("QUORATE_ETCD_34"), filepath.Join(w.t.TempDir(), "etcd.tar")
	if etcd == "" {
		w.t.Fatal("QUORATE_ETCD_34 must be the path of etcd 3.4: run this test with make e2e-full")
	}
	pack := w.Tool("pack", "--ref", image, "--out", tarball, "--entrypoint", "/bin/etcd", "--env", "PATH=/bin",
		"--file", etcd+"=/bin/etcd", "--file", etcd+"ctl=/bin/etcdctl")
	libraries, err := w.Run(w.ctx, "ldd", etcd)
	w.must(err)
	for _, library := range regexp.MustCompile(`/\S+`).FindAllString(libraries, -1) {
		pack = append(pack, "--file", library+"="+library)
	}
	for _, command := range [][]string{pack, w.Tool("load", tarball)} {
		_, err := w.Run(w.ctx, command...)
		w.must(err)
	}
	return image
}

// The pause is long enough for the source's readiness probe to fail, so its Service no longer leads to it.
func TestAdopt_MaxPauseLiftsFenceAndAllowsRetry(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	plugin := w.plugin()
	old := w.bitnami(sourceImage, 1, sessionTTL)
	c := w.create("demo", spec(1, old.adopting, maxPause(75*time.Second), takeOver(old.before.ID())))
	c.asksFor(v1alpha1.ReasonStopSource)
	before := c.pod(source.Name + "-0")
	w.eventually("waiting until the fenced Pod is not ready", settle, func(context.Context) string {
		if framework.PodReady(c.pod(before.Name)) {
			return "it is ready"
		}
		return ""
	})
	c.asksFor(v1alpha1.ReasonTakeOverCanceled)
	if why := takeOverResult(c.get(), v1alpha1.TakeOverCanceled); why != "" {
		t.Error(why)
	}
	old.isNotFenced()
	c.leftRunning(before)
	old.clientsLostNothing()

	// The second copy must have what was written after the first.
	old = w.inUse(old.source, sessionTTL)
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Adopt.TakeOver = nil })
	old.tried(c)
	old.adopt(plugin, c)
	old.takenOverBy(c)
}

// leftRunning checks that the source's Pod was not restarted, and that the cluster has not started a member.
func (c *cluster) leftRunning(before *corev1.Pod) {
	c.t.Helper()
	if now := c.pod(before.Name); now.UID != before.UID || now.DeletionTimestamp != nil || len(now.OwnerReferences) != 1 ||
		now.Status.ContainerStatuses[0].RestartCount != before.Status.ContainerStatuses[0].RestartCount {
		c.broken("the source's Pod was changed or restarted: %s", asJSON(now))
	}
	pods, err := c.members.Pods(c.ctx)
	c.must(err)
	if len(pods) > 0 {
		c.broken("the member %s was started next to the source", pods[0].Name)
	}
}

// This test kills the operator that all tests share, so it does not run in parallel. It does not use the plugin.
func TestAdopt_OperatorKilledAtEachStep(t *testing.T) {
	w := newWorld(t)
	// Each new operator may have to wait for the leader election, and the lease must outlast that.
	old := w.bitnami(sourceImage, 3, safeTTL)
	c := w.create("demo", spec(3, old.adopting, maxPause(5*time.Minute)))
	start := time.Now()
	killWhen := func(step string, reached func(*v1alpha1.EtcdCluster) bool) {
		t.Helper()
		obj := c.await("waiting until "+step, func(obj *v1alpha1.EtcdCluster) string {
			if !reached(obj) {
				return framework.ShortStatus(obj)
			}
			return ""
		})
		w.must(w.KillOperator(w.ctx))
		t.Logf("%s: killed the operator when %s: %s", time.Since(start).Round(time.Second), step, asJSON(obj.Status.TakeOver))
	}
	killWhen("the trial copy has a Pod", func(*v1alpha1.EtcdCluster) bool {
		var pods corev1.PodList
		w.must(w.Client.List(w.ctx, &pods, client.InNamespace(w.namespace), client.HasLabels{metadata.LabelCluster}))
		return len(pods.Items) > 0
	})
	killWhen("the trial is done", func(obj *v1alpha1.EtcdCluster) bool { return obj.Status.TakeOver != nil })
	old.tried(c)
	c.edit(takeOver(old.before.ID()))
	killWhen("the consent is accepted", func(obj *v1alpha1.EtcdCluster) bool { return obj.Status.TakeOver.FenceID != nil })
	killWhen("the source is fenced and copied", func(obj *v1alpha1.EtcdCluster) bool { return obj.Status.TakeOver.CopiedRevision != nil })

	// The source stops while no operator is watching it.
	w.kubectl("scale", "statefulset", source.Name, "--replicas=0")
	killWhen("the cluster is switched", func(obj *v1alpha1.EtcdCluster) bool { return takeOverResult(obj, v1alpha1.TakeOverSwitched) == "" })
	killWhen("the second member joins", func(*v1alpha1.EtcdCluster) bool {
		pods, err := c.members.Pods(w.ctx)
		w.must(err)
		return len(pods) > 1
	})
	old.takenOverBy(c)
}

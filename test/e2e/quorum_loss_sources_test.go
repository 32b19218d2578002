//go:build e2e

package e2e

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/manual"
)

// proposes waits until the status calls the user and proposes a source with this prefix. It logs the plugin's table.
func (c *cluster) proposes(source string) v1alpha1.QuorumLossStatus {
	c.t.Helper()
	obj := c.await("waiting for a plan with "+source, func(obj *v1alpha1.EtcdCluster) string {
		if loss := obj.Status.QuorumLoss; loss == nil || !strings.HasPrefix(ptr.Deref(loss.Source, ""), source) ||
			!meta.IsStatusConditionTrue(obj.Status.Conditions, v1alpha1.ConditionActionRequired) {
			return framework.ShortStatus(obj)
		}
		return ""
	})
	table, err := c.Run(c.ctx, "KUBECONFIG="+c.Kubeconfig(), c.plugin(), "recover", c.key.Name, "-n", c.namespace, "--dry-run", "--leased-keys=drop")
	c.must(err)
	c.t.Log(table)
	return *obj.Status.QuorumLoss
}

// withArchive is a cluster whose archive has all of its data.
func withArchive(t *testing.T, replicas int32) (*cluster, data) {
	t.Helper()
	w := newWorld(t)
	c := w.create("demo", spec(replicas))
	c.ready()
	kept := c.fill()
	w.archive("demo", w.archiveVolume(), nil)
	w.archived("demo")
	return c, kept
}

func TestRecovery_FromArchiveWithoutLeasedKeys(t *testing.T) {
	t.Parallel()
	c, kept := withArchive(t, 1)
	lease := strings.Fields(c.etcdctl("demo-0", "lease", "grant", "3600"))[1]
	c.etcdctl("demo-0", "put", "lock", "held", "--lease", lease)
	c.archived("demo")
	ca := c.secret("demo-client-tls").Data["ca.crt"]
	c.lose("demo-0")
	loss := c.proposes("archive/demo")
	if s := loss.Sources[0]; *s.LeasedKeys != 1 || s.Time == nil || *s.Checked != "not checked" {
		t.Errorf("the archive has %d leased keys at %v, and is %s", *s.LeasedKeys, s.Time, *s.Checked)
	}
	c.runBlock(manual.Block{Page: "the test", Text: "printf 'demo-0\\n" + loss.ID + "\\n' | kubectl quorate recover demo --leased-keys drop"})
	c.ready()
	c.holds(kept)
	if got := c.etcdctl("demo-0", "get", "lock"); strings.Contains(got, "held") {
		c.broken("the lock came back: %s", got)
	}
	if bytes.Contains(c.secret("demo-client-tls").Data["ca.crt"], ca) {
		c.broken("the CA of the lost cluster is still trusted")
	}
}

// A database without its log is proposed, and is destroyed before it is copied.
func TestRecovery_FailedSourceOffersTheNext(t *testing.T) {
	t.Parallel()
	c, kept := withArchive(t, 1)
	c.localOnly()
	path := c.pathOf(c.pod("demo-0"))
	c.unseen(func() {
		c.kubectl("delete", "pod", "demo-0")
		c.must(os.RemoveAll(filepath.Join(path, "data", "member", "wal")))
	})
	loss := c.proposes("demo-0")
	c.must(framework.DamageDatabase(path))
	c.consent(loss.ID)
	next := c.proposes("archive/demo")
	c.nothingHappens(5 * time.Second)
	c.consent(next.ID)
	c.ready()
	c.holds(kept)
}

func TestRecovery_OlderSourceOnRequest(t *testing.T) {
	t.Parallel()
	c, early := withArchive(t, 3)
	c.holds(early)
	c.unseen(func() {
		c.kubectl("delete", "pod", "demo-2")
		c.etcdctl("demo-0", "put", "late", "write")
		c.archived("demo")
		c.kubectl("delete", "pvc", "--wait=false", c.volumeOf(c.pod("demo-0")).Name, c.volumeOf(c.pod("demo-1")).Name)
		c.kubectl("delete", "pod", "demo-0", "demo-1") // after a forced deletion, demo-2 could still catch up with them
	})
	c.consent(*c.proposes("archive/demo").Sources[1].ID, "demo-0", "demo-1")
	note := meta.FindStatusCondition(c.ready().Status.Conditions, v1alpha1.ConditionProgressing).Message
	c.holds(early)
	_, rest, found := strings.Cut(note, "which lineage ")
	if t.Log(note); !found || strings.Contains(c.etcdctl("demo-0", "get", "late"), "write") {
		t.Fatal("the older source was not used, or the status does not say where the later write is")
	}
	c.runBlock(manual.Block{Page: "the runbook", Text: "kubectl quorate restore demo2 --archive demo --lineage " + strings.Fields(rest)[0] +
		"\nkubectl quorate ctl demo2 -- get late | grep write"})
}

func TestRecovery_RetainedVolumesByTheManual(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3, version(releases.Etcd36))) // not the default
	c.ready()
	kept := c.fill()
	for _, name := range c.others("") {
		c.retainPersistentVolume(c.volumeOf(c.pod(name)))
	}
	c.kubectl("delete", "namespace", c.namespace)
	c.must(c.CreateNamespace(c.ctx, c.namespace))
	blocks, err := manual.Blocks("sh")
	c.must(err)
	recipe := blocks[slices.IndexFunc(blocks, func(b manual.Block) bool { return strings.Contains(b.Text, "$phase == Released") })]
	recipe.Text = strings.Replace(recipe.Text, "namespace=shop", "namespace="+c.namespace, 1)
	c.createAgain(spec(3, unpinned))
	if why := lacking(c.asksFor("RetainedData"), []string{"PersistentVolume", "bind the volumes"}); why != "" {
		t.Error(why)
	}
	c.runBlock(recipe)
	c.await("waiting until all volumes are read", func(obj *v1alpha1.EtcdCluster) string {
		if loss := obj.Status.QuorumLoss; loss == nil || len(loss.Sources) != 4 || loss.Sources[2].Revision == nil {
			return framework.ShortStatus(obj)
		}
		return ""
	})
	loss := c.proposes("demo-")
	if len(loss.Sources) != 4 || !strings.HasPrefix(*loss.Sources[0].Checked, "verified against demo-") {
		t.Errorf("the best of %d sources is %s, want three volumes that confirm each other", len(loss.Sources), *loss.Sources[0].Checked)
	}
	c.nothingHappens(5 * time.Second)
	c.consent(loss.ID)
	c.ready()
	c.runs(releases.Etcd36)
	c.holds(kept)
	c.isTidied()
}

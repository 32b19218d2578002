//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/docs"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/manual"
)

// The prefixes of the keys on the two sides of a fork.
const archivedKeys, forkedKeys = "/archived/", "/forked/"

func TestTools_Fork_ArchiveIsChosen(t *testing.T) {
	t.Parallel()
	c, early := withFork(t, 5, 1)
	loss := c.approveUntilAsked()
	command := c.find(`(?m)kubectl quorate recover .* --source archive/demo$`, strings.Join(loss.Plan, "\n"))
	c.runBlock(manual.Block{Page: "the plan", Text: "echo " + *loss.Sources[0].ID + " | " + command})
	note := meta.FindStatusCondition(c.ready().Status.Conditions, v1alpha1.ConditionProgressing).Message
	t.Log(note)
	c.holds(early)
	c.hasKeys("demo-0", 5, 0)

	source := &v1alpha1.SnapshotLocation{Path: c.find(`data/member/[\w/]+`, c.runbook())}
	source.Destination.Volume = &v1alpha1.VolumeDestination{ClaimName: c.find(`demo-\d-[\w-]+`, note)}
	c.create("demo2", spec(1, func(s *v1alpha1.EtcdClusterSpec) {
		s.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{Snapshot: source}}
	})).ready()
	c.hasKeys("demo2-0", 0, 1)
}

// The restored members pass the archive's revision, so that a recovery would read their lineage.
func TestTools_Fork_AbandonedLineageIsChosen(t *testing.T) {
	t.Parallel()
	c, early := withFork(t, 2, 5)
	forked := c.lineage("demo")
	command := c.find(`kubectl quorate restore .*`, strings.Join(c.approveUntilAsked().Plan, "\n"))
	c.runBlock(manual.Block{Page: "the plan", Text: "echo demo | " + command})
	c.ready()
	c.holds(early)
	c.hasKeys("demo-0", 2, 0)

	command = c.find(`kubectl quorate restore demo2 .* LINEAGE`, c.runbook())
	c.runBlock(manual.Block{Page: "the runbook", Text: strings.Replace(command, "LINEAGE", forked, 1)})
	c.hasKeys("demo2-0", 0, 5)
}

func TestTools_RestoredPodsGetNoClientsBehindArchive(t *testing.T) {
	t.Parallel()
	c, early := withArchive(t, 3)
	c.restoreOlderCopy(5)
	c.condition(v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonVolumeRebound)
	c.eventually("waiting until the restored Pods are ready", settle, c.notReady)
	c.eventually("waiting until the Services lead nowhere", settle, func(context.Context) string {
		return c.kubectl("get", "endpointslices", "-l", "kubernetes.io/service-name in (demo-client,demo-0,demo-1,demo-2)",
			"-o=jsonpath={.items[*].endpoints[*].targetRef.name}")
	})
	t.Log(c.pluginSays(c.plugin(), []string{"status", "demo"}, "recover demo"))
	c.consent(c.get().Status.QuorumLoss.ID)
	loss := c.await("waiting for the archive as the source", func(obj *v1alpha1.EtcdCluster) string {
		if loss := obj.Status.QuorumLoss; loss == nil || ptr.Deref(loss.Source, "") != "archive/demo" {
			return framework.ShortStatus(obj)
		}
		return ""
	}).Status.QuorumLoss
	c.runBlock(manual.Block{Page: "the test", Text: "echo " + loss.ID + " | kubectl quorate recover demo"})
	c.ready()
	c.holds(early)
	c.hasKeys("demo-0", 5, 0)
}

// withFork is a cluster whose Pods and volumes came back from a copy, with this many keys that only the archive has,
// and this many that were written to the restored members. The data is from before the copy. A pause stands for the
// time until an operator sees the restored Pods, and takes them out of the Services.
func withFork(t *testing.T, archived, forked int) (*cluster, data) {
	t.Helper()
	c, early := withArchive(t, 3)
	original := c.lineage("demo")
	c.unseen(func() {
		c.restoreOlderCopy(archived)
		c.eventually("waiting until the restored Pods are ready", settle, c.notReady)
		c.eventually("waiting until the archiver notices the rollback", settle, func(context.Context) string {
			if now := c.lineage("demo"); now == original || now == "" {
				return "its lineage is " + now
			}
			return ""
		})
		c.putKeys(forkedKeys, forked)
	})
	c.reports("restored to different PersistentVolumes")
	c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonVolumeRebound)
	return c, early
}

// restoreOlderCopy copies the volumes, writes this many keys, and brings the Pods back on the copies.
func (c *cluster) restoreOlderCopy(archived int) {
	c.t.Helper()
	copies := map[string]string{}
	for _, name := range c.others("") { // the cluster is idle, so its files are consistent
		copies[filepath.Join(c.pathOf(c.pod(name)), "data")] = filepath.Join(c.t.TempDir(), "data")
	}
	copyFiles := func(from, to string) {
		c.must(os.RemoveAll(to))
		_, err := c.Run(c.ctx, "cp", "-a", from, to)
		c.must(err)
	}
	for volume, backup := range copies {
		copyFiles(volume, backup)
	}
	c.putKeys(archivedKeys, archived)
	c.rebindFiles(func() {
		for volume, backup := range copies {
			copyFiles(backup, volume)
		}
	}, true, c.others("")...)
}

// putKeys writes keys with a prefix, and waits until they are archived.
func (c *cluster) putKeys(prefix string, count int) {
	c.t.Helper()
	for i := range count {
		c.etcdctl("demo-0", "put", fmt.Sprint(prefix, i), "value")
	}
	c.archived("demo")
}

// approveUntilAsked approves the plan for restored members that still run, and returns the plan that asks the user to
// choose. It logs what the plugin prints.
func (c *cluster) approveUntilAsked() v1alpha1.QuorumLossStatus {
	c.t.Helper()
	c.consent(c.get().Status.QuorumLoss.ID)
	obj := c.await("waiting until the user must choose", func(obj *v1alpha1.EtcdCluster) string {
		if loss := obj.Status.QuorumLoss; loss != nil && loss.Source != nil {
			c.broken("the operator chose a side of the fork: %s", framework.ShortStatus(obj))
			c.t.FailNow()
		}
		return framework.Mentions(obj, v1alpha1.ConditionActionRequired, "Choose between")
	})
	c.t.Log(c.pluginSays(c.plugin(), []string{"status", "demo"}, "Choose between"))
	c.t.Log(c.pluginSays(c.plugin(), []string{"recover", "demo"}, "The history has forked", "--source demo-"))
	return *obj.Status.QuorumLoss
}

// hasKeys checks how many keys of each side of the fork a member has.
func (c *cluster) hasKeys(member string, archived, forked int) {
	c.t.Helper()
	keys := c.etcdctl(member, "get", "/", "--prefix", "--keys-only")
	if a, f := strings.Count(keys, archivedKeys), strings.Count(keys, forkedKeys); a != archived || f != forked {
		c.broken("%s has %d archived and %d forked keys, want %d and %d", member, a, f, archived, forked)
	}
}

// runbook is the section that says how to get the other side of a fork.
func (c *cluster) runbook() string {
	c.t.Helper()
	page, err := docs.Pages.ReadFile("runbooks/quorum-lost.md")
	c.must(err)
	return c.find(`(?s)### Get writes that were given up.*?\n#`, string(page))
}

// find returns the first match of a regular expression, which the text must have.
func (c *cluster) find(pattern, text string) string {
	c.t.Helper()
	found := regexp.MustCompile(pattern).FindString(text)
	if found == "" {
		c.t.Fatalf("nothing matches %s in: %s", pattern, text)
	}
	return found
}

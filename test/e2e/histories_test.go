//go:build e2e

package e2e

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// A lost cluster and its EtcdArchive are applied again, in the order of the samples. The user first takes the data, and
// after the next loss gives it up.
func TestHistories_NewClusterAsksAboutItsBackups(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	volume, manifest := w.archiveVolume(), spec(1, reclaim(v1alpha1.ReclaimDelete))
	c := w.create("demo", manifest)
	w.archive("demo", volume, nil)
	c.ready()
	kept := c.fill()
	w.archived("demo")
	loseAndAnswer := func(source string) {
		c.loseWithArchive()
		c.createAgain(manifest)
		w.must(w.Client.Create(w.ctx, &v1alpha1.EtcdArchive{
			Namespace: w.namespace, Name: "demo",
			Spec: v1alpha1.EtcdArchiveSpec{ClusterName: "demo", Destination: volume},
		}))
		c.asksFor(reasons.RetainedData.Reason)
		loss := c.proposes("archive/demo")
		if _, err := w.tryKubectl("get", "service", "demo-client"); err == nil {
			c.broken("the cluster has a client Service before the user has chosen")
		}
		chosen := slices.IndexFunc(loss.Sources, func(s v1alpha1.RecoverySource) bool { return s.Name == source })
		c.consent(*loss.Sources[chosen].ID)
		c.ready()
	}
	loseAndAnswer("archive/demo")
	c.holds(kept)
	loseAndAnswer("empty")
	c.empty(kept)
}

// A pipeline recreates a lost cluster without data, and its EtcdArchive only afterward. The restore that the status
// prints brings the data back, and is refused when it is still in the manifest at the next disaster.
func TestHistories_EmptyClusterReportedAndRestoredOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	plugin, volume, manifest := w.plugin(), w.archiveVolume(), spec(1, reclaim(v1alpha1.ReclaimDelete))
	c := w.create("demo", manifest)
	c.ready()
	w.archive("demo", volume, nil)
	first := c.fill()
	w.archived("demo")
	original := w.lineage("demo")

	c.loseWithArchive()
	c.createAgain(manifest)
	c.ready()
	w.archive("demo", volume, nil)
	c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, reasons.StartedEmpty.Reason)
	c.ready()
	empty := w.lineage("demo")
	t.Log(w.pluginSays(plugin, []string{"status", "demo"}, "started empty", original))
	t.Log(w.pluginSays(plugin, []string{"archive", "list"}, "2 lineages could hold your data",
		"Lineage "+original+": the original data", "Lineage "+empty+": started EMPTY"))
	stanza := regexp.MustCompile(`\{from:.*replaces: "\w+"\}`).FindString(c.waitSays("started empty").advice)
	w.must(yaml.UnmarshalStrict([]byte(stanza), &manifest.Restore))
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Restore = manifest.Restore })
	c.await("waiting until the restored cluster has taken over", func(obj *v1alpha1.EtcdCluster) string {
		if ptr.Equal(obj.Status.ClusterID, manifest.Restore.Replaces) {
			return "it is still the empty one"
		}
		return ""
	})
	c.ready()
	c.holds(first)
	second := c.fill()
	w.pluginSays(plugin, []string{"archive", "list"}, "(superseded)", "\n\nThe latest state is")
	w.archived("demo")
	c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionFalse, v1alpha1.ReasonNone)
	var restored string
	w.eventually("waiting until the archive reports the new lineage", settle, func(context.Context) string {
		if restored = w.lineage("demo"); restored == empty {
			return "it is still the empty one"
		}
		return ""
	})

	c.loseWithArchive()
	manifest.Restore.Replaces = nil // a stale consent is refused before the archive is read
	c.createAgain(manifest)
	w.must(w.Client.Create(w.ctx, &v1alpha1.EtcdArchive{
		Namespace: w.namespace, Name: "demo",
		Spec: v1alpha1.EtcdArchiveSpec{ClusterName: "demo", Destination: volume},
	}))
	t.Log(c.waitSays("already ran", restored, "remove spec.restore.to", "set spec.restore.replaces").message)
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Restore.To = nil })
	c.ready()
	c.holds(first)
	c.holds(second)
}

// A restore drill in a second Kubernetes cluster backs up to production's folder for a while.
func TestHistories_DrillNeverBecomesLatest(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	plugin, volume := w.plugin(), w.archiveVolume()
	newest := spec(1, func(s *v1alpha1.EtcdClusterSpec) {
		s.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}}
	})
	production := w.create("demo", spec(1))
	production.ready()
	w.archive("demo", volume, nil)
	before := production.fill()
	w.archived("demo")
	own := w.lineage("demo")

	drill := w.create("drill", newest)
	drill.ready()
	drill.holds(before)
	w.archive("drill", volume, nil)
	second := w.archiveElsewhere("drill", "demo")
	w.pluginSays(plugin, []string{"archive", "list", "demo"}, "with a restore of "+own)
	w.kubectl("delete", "pod", "-l", "quorate.dev/archive=demo") // otherwise it lists the folder only after five minutes
	t.Log(production.waitSays("still being written by a second archiver").message)
	w.kubectl("delete", "pod/"+second, "etcdarchive/drill")
	drill.delete()
	after := production.fill()
	w.archived("demo")
	if now := w.lineage("demo"); now != own {
		t.Errorf("production's archiver continues in the lineage %s, want %s", now, own)
	}

	check := w.create("check", newest)
	t.Log(check.waitSays("several lineages", own+" ends at", "with a restore of "+own).message)
	_, command, _ := strings.Cut(production.waitSays("another lineage").advice, "run kubectl -n "+w.namespace)
	w.kubectl(strings.Fields(command)...)
	w.pluginSays(plugin, []string{"archive", "list", "demo"}, "(superseded)")
	production.condition(v1alpha1.ConditionActionRequired, metav1.ConditionFalse, v1alpha1.ReasonNone)
	check.ready()
	check.holds(before)
	check.holds(after)
}

// archiveElsewhere runs a copy of an archiver that writes to another archive's folder, as one with the same name in
// another Kubernetes cluster does. It returns the name of the Pod.
func (w *world) archiveElsewhere(archive, folder string) string {
	w.t.Helper()
	var archiver appsv1.Deployment
	w.must(w.Client.Get(w.ctx, client.ObjectKey{Namespace: w.namespace, Name: archive + "-archiver"}, &archiver))
	pod := &corev1.Pod{
		Namespace: w.namespace, Name: "elsewhere", Spec: archiver.Spec.Template.Spec,
	}
	pod.Spec.Containers[0].Command = append(pod.Spec.Containers[0].Command, "--folder="+w.namespace+"/"+folder)
	w.must(w.Client.Create(w.ctx, pod))
	return pod.Name
}

// loseWithArchive deletes a cluster, its volumes and its EtcdArchive. Only the backups remain.
func (c *cluster) loseWithArchive() {
	c.t.Helper()
	c.kubectl("delete", "etcdarchive/"+c.key.Name, "etcdclusters.quorate.dev/"+c.key.Name, "--cascade=foreground")
	c.kubectl("delete", "pvc", "-l", "quorate.dev/cluster="+c.key.Name)
}

func (w *world) lineage(archive string) string {
	w.t.Helper()
	var a v1alpha1.EtcdArchive
	w.must(w.Client.Get(w.ctx, client.ObjectKey{Namespace: w.namespace, Name: archive}, &a))
	return ptr.Deref(a.Status.Lineage, "")
}

type said struct{ message, advice string }

// waitSays waits for an entry of status.waits whose message has all the words.
func (c *cluster) waitSays(words ...string) (found said) {
	c.t.Helper()
	c.await("waiting until the status says "+words[0], func(obj *v1alpha1.EtcdCluster) string {
		problem := "status.waits is empty"
		for _, wait := range obj.Status.Waits {
			found = said{wait.Message, ptr.Deref(wait.Action, "")}
			if problem = lacking(wait.Message, words); problem == "" {
				break
			}
		}
		return problem
	})
	return found
}

// pluginSays runs the plugin until its output has all the words.
func (w *world) pluginSays(plugin string, args []string, words ...string) (out string) {
	w.t.Helper()
	w.eventually("waiting until the plugin says "+words[0], settle, func(ctx context.Context) string {
		var err error
		if out, err = w.Run(ctx, append([]string{plugin, "-n", w.namespace}, args...)...); err != nil {
			out += err.Error() // status exits with an error when action is required
		}
		return lacking(out, words)
	})
	return out
}

func lacking(text string, words []string) string {
	for _, word := range words {
		if !strings.Contains(text, word) {
			return "there is no " + word + " in: " + text
		}
	}
	return ""
}

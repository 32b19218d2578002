//go:build e2e

package e2e

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/manual"
)

// Each site is a namespace. After the fail-back, the first one is lost, and must not return to its stale data.
func TestFailBack_StepsOfTheManual(t *testing.T) {
	t.Parallel()
	second := newWorld(t)
	first := newGitFolder(second, 1)
	first.apply("secrets cluster archive", nil)
	first.originSays("started empty", "no backup was found")
	before, manifest := first.fill(), first.get().Spec.Restore
	first.archived("demo")

	standby, folder := first.failOverTo(second)
	standby.originSays("restored at", first.namespace+"/demo: revision")
	after := standby.fill()
	second.applyText(`{apiVersion: quorate.dev/v1alpha1, kind: EtcdBackup, metadata: {name: fail-back, namespace: ` +
		second.namespace + `}, spec: {archiveName: demo}}`)
	second.kubectl("wait", "etcdbackups.quorate.dev/fail-back", "--for=condition=Ready", "--timeout=5m")

	first.failBackFrom(folder)
	first.originSays("restored at", folder.Folder+": revision")
	if diff := cmp.Diff(manifest, first.ready().Spec.Restore); diff != "" {
		t.Errorf("spec.restore (-manifest +now):\n%s", diff)
	}
	first.holds(after)
	first.loseNamespace()
	first.apply("secrets cluster archive", []data{before, after})
}

// failOverTo restores the folder's cluster at another site, and returns where that site keeps its own backups.
func (r *gitFolder) failOverTo(site *world) (*cluster, v1alpha1.ArchiveLocation) {
	r.t.Helper()
	var a v1alpha1.EtcdArchive
	r.must(r.Client.Get(r.ctx, client.ObjectKey{Namespace: r.namespace, Name: "demo"}, &a))
	identity := r.secret("identity")
	identity.ObjectMeta = metav1.ObjectMeta{Namespace: site.namespace, Name: identity.Name}
	r.must(r.Client.Create(r.ctx, identity))
	site.secret(s3Server().name, s3Server().credentials)
	at := v1alpha1.ArchiveLocation{Folder: r.namespace + "/demo", Destination: a.Spec.Destination, Encryption: a.Spec.Encryption}
	s := r.get().Spec
	s.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{Archive: new(at)}}
	c := site.create("demo", s)
	c.ready()
	site.archive("demo", at.Destination, at.Encryption)
	at.Folder = site.namespace + "/demo"
	return c, at
}

// failBackFrom applies and reverts the manual's edit, with this location in place of its example.
func (r *gitFolder) failBackFrom(at v1alpha1.ArchiveLocation) {
	r.t.Helper()
	section, err := manual.Section("operate/disaster.md", "Fail back to the first site")
	r.must(err)
	location, err := json.Marshal(at)
	r.must(err)
	text := strings.Replace(manual.Fenced(section, "diff")[0], "3f9a2c71d5e80b46", "'"+*r.get().Status.ClusterID+"'", 1)
	diff, err := manual.ParseDiff(regexp.MustCompile(`\{folder: .*`).ReplaceAllLiteralString(text, string(location)))
	r.must(err)
	own, err := json.Marshal(r.get().Spec)
	r.must(err)
	manifest := "apiVersion: quorate.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: demo}\nspec: " + string(own)
	edited, err := diff.Edit(manifest)
	r.must(err)
	file := filepath.Join(r.t.TempDir(), "cluster.yaml")
	for _, content := range []string{manifest, edited, manifest} {
		r.must(os.WriteFile(file, []byte(content), 0o600))
		r.kubectl("apply", "-f", file)
		r.kubectl("wait", "-f", file, "--for=condition=Ready", "--timeout=5m")
	}
	r.kubectl("wait", "etcdarchive/demo", "--for=condition=Ready", "--timeout=5m")
}

func (c *cluster) originSays(words ...string) {
	c.t.Helper()
	origin := ptr.Deref(c.get().Status.Origin, "")
	if c.t.Log(origin); lacking(origin, words) != "" {
		c.t.Errorf("status.origin lacks one of: %s", strings.Join(words, "; "))
	}
}

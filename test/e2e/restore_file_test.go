//go:build e2e

package e2e

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/manual"
)

// A user with only the documented permissions restores the file of kubectl quorate backup: into a new cluster, and
// then in place, as after a bad upgrade.
func TestRestoreFile_NewClusterAndInPlace(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	demo := w.create("demo", spec(3))
	demo.ready()
	demo.etcdctl("demo-0", "put", "order", "paid")
	file := filepath.Join(t.TempDir(), "demo.db")
	shell{w, w.Kubeconfig()}.run("kubectl quorate backup demo -n "+w.namespace+" --to "+file, "restore NEW-CLUSTER")
	demo.etcdctl("demo-0", "put", "order", "lost")
	user := shell{w, w.userWhoRestoresFiles()}
	image := w.kubectl("get", "deployment", "quorate-controller-manager", "--namespace=quorate-system",
		"-o", "jsonpath={.spec.template.spec.containers[0].image}")
	flags := " --image " + image + " --file " + file

	content, err := os.ReadFile(file)
	w.must(err)
	w.must(os.WriteFile(file+".cut", content[:len(content)/2+1], 0o600))
	user.run("! kubectl quorate restore copy"+flags+".cut", "nothing was changed", "it is incomplete")
	w.noUploadIsLeft()

	user.run("kubectl quorate restore copy"+flags, "copy is serving the restored data")
	copied := &cluster{world: w, key: types.NamespacedName{Namespace: w.namespace, Name: "copy"}}
	copied.members = w.Members(copied.key)
	t.Cleanup(copied.members.Close)
	copied.hasRestoredOrder(nil)

	w.archive("demo", w.archiveVolume(), nil)
	former := &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}, IfEmpty: new(v1alpha1.IfEmptyStart)}
	demo.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Restore = former })
	rollback := "kubectl quorate restore demo --in-place --leased-keys drop" + flags
	w.abandonedUploadExpires(user, rollback)
	user.run(rollback+" --yes --no-wait", "keeps the upload")
	user.run(rollback, "was already uploaded", "demo is serving the restored data")
	demo.hasRestoredOrder(former)
	if records := w.kubectl("get", "configmaps", "-o", "name"); strings.Count(records, "demo-recovery-") != 1 {
		t.Errorf("demo was not rolled back exactly once:\n%s", records)
	}
}

// userWhoRestoresFiles returns the kubeconfig of a user who has what the manual lists for restore --file.
func (w *world) userWhoRestoresFiles() string {
	w.t.Helper()
	section, err := manual.Section("reference/permissions.md", "Permissions of the plugin")
	w.must(err)
	_, item, _ := strings.Cut(section, "* `restore --file` needs")
	item, _, _ = strings.Cut(item, ".")
	var permissions []pluginPermission
	for _, found := range onePermission.FindAllStringSubmatch(strings.Join(strings.Fields(item), " "), -1) {
		permissions = append(permissions, pluginPermission{verb: found[1], resource: found[2]})
	}
	user := pluginUser{world: w, name: "restorer"}
	user.grant(permissions)
	w.eventually("the permissions", settle, func(context.Context) string {
		_, err := w.tryKubectl("auth", "can-i", "create", "jobs", "--as=system:serviceaccount:"+w.namespace+":"+user.name)
		return errorText(err)
	})
	return user.kubeconfig()
}

// abandonedUploadExpires kills the plugin at its prompt, and brings the deadline of the upload forward.
func (w *world) abandonedUploadExpires(user shell, command string) {
	w.t.Helper()
	plugin := exec.CommandContext(w.ctx, w.plugin(), append(strings.Fields(command)[2:], "--kubeconfig", user.kubeconfig)...)
	_, err := plugin.StdinPipe() // no one answers
	w.must(err)
	output, err := plugin.StderrPipe()
	w.must(err)
	w.must(plugin.Start())
	for lines := bufio.NewScanner(output); lines.Scan() && !strings.HasPrefix(lines.Text(), "Context:"); {
		w.t.Log(lines.Text())
	}
	w.must(plugin.Process.Kill())
	_ = plugin.Wait() // it was killed
	left := strings.Fields(w.uploads())
	if len(left) != 2 {
		w.t.Fatalf("the plugin has left %q, want a Job and a PVC", left)
	}
	w.kubectl("patch", left[0], "--type=merge", "-p", `{"spec":{"activeDeadlineSeconds":1}}`)
	w.noUploadIsLeft()
}

func (w *world) uploads() string {
	return w.kubectl("get", "jobs,pods,persistentvolumeclaims", "-l", "quorate.dev/upload-for", "-o", "name")
}

func (w *world) noUploadIsLeft() {
	w.t.Helper()
	w.eventually("deleting the upload", settle, func(context.Context) string { return strings.TrimSpace(w.uploads()) })
}

func (c *cluster) hasRestoredOrder(former *v1alpha1.RestoreSpec) {
	c.t.Helper()
	restored := c.ready()
	for _, m := range restored.Status.Members {
		if got := c.etcdctl(m.Name, "get", "order", "--print-value-only", "--consistency=s"); strings.TrimSpace(got) != "paid" {
			c.broken("%s has %q, want the value in the snapshot", m.Name, got)
		}
	}
	if !equality.Semantic.DeepEqual(restored.Spec.Restore, former) {
		c.t.Errorf("spec.restore of %s is %+v, want %+v", c.key.Name, restored.Spec.Restore, former)
	}
	c.noUploadIsLeft()
}

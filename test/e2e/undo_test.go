//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"os/exec"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/recorder"
)

func TestUndo_TenantAccidentAndBeyondCompaction(t *testing.T) {
	t.Parallel()
	web, w := newWorld(t), newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(1, onlyPrefix(web.namespace, "/web/"), func(s *v1alpha1.EtcdClusterSpec) {
		s.Access.Users = append(s.Access.Users, v1alpha1.UserAccess{
			Namespaces: []string{w.namespace}, Prefixes: []v1alpha1.KeyPrefix{"/shop/"},
		})
	}))
	web.createUser("web", c, may(v1alpha1.AccessReadWrite, "/web/"))
	w.createUser("shop", c, may(v1alpha1.AccessReadWrite, "/shop/"))
	web.kubectl("create", "serviceaccount", "team")
	web.kubectl("create", "rolebinding", "team", "--clusterrole=edit", "--serviceaccount="+web.namespace+":team")
	identity, err := age.GenerateX25519Identity()
	w.must(err)
	w.secret("identity", map[string]string{"identity": identity.String()})
	tenant := shell{web, pluginUser{world: web, name: "team"}.kubeconfig()}
	owner := shell{w, w.Kubeconfig()}
	c.ready()
	w.archive("demo", w.archiveVolume(), &v1alpha1.ArchiveEncryption{IdentitySecret: v1alpha1.SecretName{Name: "identity"}})
	app, neighbor := web.application("web", c), w.application("shop", c)
	app.isLimitedTo("/web/")
	neighbor.isLimitedTo("/shop/")
	writer := recorder.Start(w.ctx, recorder.Through(neighbor.etcd()),
		recorder.Options{Prefix: "/shop/", Interval: 100 * time.Millisecond, Timeout: time.Minute})
	defer writer.Stop()
	for batch := range 3 {
		var puts []clientv3.Op
		for i := range 100 {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("/web/routes/%d%02d", batch, i), fmt.Sprint("port=", 8000+i)))
		}
		_, err := app.etcd().Txn(w.ctx).Then(puts...).Commit()
		w.must(err)
	}
	before := app.below("/web/")
	deletion, err := app.etcd().Delete(w.ctx, "/web/", clientv3.WithPrefix())
	w.must(err)

	history := tenant.run("kubectl quorate history --user web /web/", "deleted 301 keys", "etcd records no times")
	if strings.Contains(history, "/shop/") {
		w.broken("the tenant sees the keys of another:\n%s", history)
	}
	undone := tenant.run("echo yes | "+printedCommand(history), "301 to create", "Wrote 301 keys")
	if !maps.Equal(before, app.below("/web/")) {
		w.broken("the tenant's undo did not bring back the keys")
	}
	tenant.run("! kubectl quorate undo --user web /shop/ --revision 2 --yes", "permission denied", "ReadWrite /web/")

	// Undoing the undo repeats the accident, and then only the archive has the keys.
	tenant.run(printedCommand(undone)+" --yes", "301 to delete")
	now, err := app.etcd().Get(w.ctx, "/web/key")
	w.must(err)
	w.eventually("waiting until the archive has the deletions", settle, func(context.Context) string {
		changes := owner.run(fmt.Sprintf("kubectl quorate history demo /web/ --since %d -o json -n %s | tail -1 | cut -c -100",
			deletion.Header.Revision, w.namespace))
		if !strings.Contains(changes, `"time"`) {
			return changes
		}
		return ""
	})
	root, err := c.members.Client(w.ctx, "demo-0")
	w.must(err)
	_, err = root.Compact(w.ctx, now.Header.Revision)
	w.must(err)
	history = owner.run("kubectl quorate history demo /web/ -n "+w.namespace, "deleted 301 keys", "--revert ")
	owner.run(printedCommand(history)+" --yes", "from the archive", "Wrote 301 keys")
	if !maps.Equal(before, app.below("/web/")) {
		w.broken("the undo from the archive did not bring back the keys")
	}

	record := writer.Finish()
	if lost := recorder.Lost(record.Acknowledged, neighbor.below("/shop/")); len(lost) > 0 || record.Failed > 0 || len(record.Acknowledged) == 0 {
		w.broken("of the other tenant's %d writes, %d failed and %d are lost", len(record.Requests), record.Failed, len(lost))
	}
	t.Logf("the other tenant made %d writes, with a longest pause of %s", len(record.Acknowledged), record.LongestGap)
	w.eventually("waiting until the temporary Pods are gone", settle, func(context.Context) string {
		if left := web.kubectl("get", "pods", "-o", "name") + w.kubectl("get", "pods", "-o", "name"); strings.Contains(left, "pod/quorate-") {
			return left
		}
		return ""
	})
}

func TestUndo_LoopOfDeletionsWithAFrozenMember(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3))
	c.ready()
	etcd, err := c.members.Client(w.ctx, c.leader())
	w.must(err)
	ok := func(_ any, err error) { w.must(err) }
	puts := []clientv3.Op{clientv3.OpPut("/shop/last-invoice", "41"), clientv3.OpPut("/shop/tokens/ann", "secret")}
	want := map[string]string{"/shop/last-invoice": "43"}
	item := func(i int) string { return fmt.Sprintf("/shop/stock/%02d", i) }
	for i := range 20 {
		puts, want[item(i)] = append(puts, clientv3.OpPut(item(i), "5")), "5"
	}
	ok(etcd.Txn(w.ctx).Then(puts...).Commit())
	for i := range 20 {
		if ok(etcd.Delete(w.ctx, item(i))); i == 9 {
			ok(etcd.Put(w.ctx, "/shop/last-invoice", "42"))
		}
	}
	ok(etcd.Put(w.ctx, "/shop/last-invoice", "43"))
	ok(etcd.Put(w.ctx, item(7), "9"))
	ok(etcd.Delete(w.ctx, "/shop/tokens/ann"))
	want[item(7)] = "9"

	owner := shell{w, w.Kubeconfig()}
	history := owner.run("kubectl quorate history demo /shop/ -n "+w.namespace, "deletion of 20 keys")
	frozen := c.follower()
	defer func(pod *corev1.Pod) { _ = framework.KillEtcd(pod) }(c.freeze(frozen)) // it may have been restarted
	owner.run(printedCommand(history)+" --yes; test $? = 1", "Skipping "+frozen, "Conflict", "Wrote 19 keys")
	all, err := etcd.Get(w.ctx, "/shop/", clientv3.WithPrefix())
	w.must(err)
	got := map[string]string{}
	for _, kv := range all.Kvs {
		got[string(kv.Key)] = string(kv.Value)
	}
	if !maps.Equal(got, want) {
		w.broken("the keys are %v, want %v", got, want)
	}
}

// shell is a user's terminal, in which kubectl runs only the plugin.
type shell struct {
	*world
	kubeconfig string
}

// run runs a line, and checks that it succeeds and prints all the parts.
func (s shell) run(line string, parts ...string) string {
	s.t.Helper()
	bash := exec.CommandContext(s.ctx, "bash", "-c", `kubectl() { "$PLUGIN" "${@:2}"; }; `+line)
	bash.Env = append(bash.Environ(), "PLUGIN="+s.plugin(), "KUBECONFIG="+s.kubeconfig)
	began := time.Now()
	output, err := bash.CombinedOutput()
	s.t.Logf("$ %s\n%s(%.1f s)", line, output, time.Since(began).Seconds())
	s.must(err)
	for _, part := range parts {
		if !strings.Contains(string(output), part) {
			s.t.Fatalf("the output lacks %q", part)
		}
	}
	return string(output)
}

// printedCommand returns the first command that an output offers to paste.
func printedCommand(output string) string {
	_, rest, _ := strings.Cut(output, "\n  kubectl ")
	line, _, _ := strings.Cut(rest, "\n")
	return "kubectl " + line
}

func (a *application) below(prefix string) map[string]string {
	a.t.Helper()
	r, err := a.etcd().Get(a.ctx, prefix, clientv3.WithPrefix())
	a.must(err)
	values := map[string]string{}
	for _, kv := range r.Kvs {
		values[string(kv.Key)] = string(kv.Value)
	}
	return values
}

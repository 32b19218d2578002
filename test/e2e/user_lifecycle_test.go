//go:build e2e

package e2e

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

func TestUser_SurvivesRestoreQuorumLossAndHibernation(t *testing.T) {
	t.Parallel()
	for _, release := range []string{releases.Etcd35, releases.Etcd37} {
		t.Run("etcd "+release, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.localOnly()
			c := w.create("demo", spec(3, version(release), permitsWithoutAuthentication(w.namespace)))
			c.ready()
			w.archive("demo", w.archiveVolume(), nil)
			kept := c.fill()
			time.Sleep(2 * time.Second) // the time is given in whole seconds
			withoutAuthentication := time.Now().UTC().Format(time.RFC3339)
			time.Sleep(2 * time.Second)
			c.edit(authentication(v1alpha1.AuthenticationEnabled))
			w.createUser("app", c, may(v1alpha1.AccessReadWrite, "/app/"))
			w.createUser("nameless", c, may(v1alpha1.AccessRead, "/app/"), forGateway)
			app := w.application("app", c)
			app.isLimitedTo("/app/")
			c.pluginWorks(release)
			w.archived("demo")

			app.neverReadsOthers(func() {
				c.replaceBy(&v1alpha1.RestoreSpec{
					From: v1alpha1.RestoreSource{ArchiveName: new("demo")}, To: &v1alpha1.RestoreTarget{Time: &withoutAuthentication},
				})
			})
			c.holds(kept)
			app.isLimitedTo("/app/")
			w.archived("demo")
			w.runRestoreTest("demo")
			c.replaceBy(&v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}}) // this time with users
			c.holds(kept)
			app.isLimitedTo("/app/")

			kept = c.fill()
			c.holds(kept)
			missing := c.others("demo-0")
			c.lose(missing...)
			loss := c.lossOf("demo-0", missing)
			w.createUser("late", c, may(v1alpha1.AccessReadWrite, "/late/"))
			w.userIs("late", metav1.ConditionFalse, v1alpha1.ReasonStarting)
			c.consent(loss.ID, loss.Missing[0].Name, loss.Missing[1].Name)
			c.ready()
			c.holds(kept)
			w.application("late", c).isLimitedTo("/late/")

			c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = new(true) })
			c.condition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonHibernated)
			w.editUser("app", may(v1alpha1.AccessReadWrite, "/woken/"))
			w.userIs("app", metav1.ConditionTrue, v1alpha1.ReasonHibernated)
			c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = nil })
			c.ready()
			w.application("app", c).isLimitedTo("/woken/")
			c.pluginWorks(release)
		})
	}
}

// neverReadsOthers keeps trying to read other users' keys, directly at the Pod and so before any Service leads there.
func (a *application) neverReadsOthers(during func()) {
	a.t.Helper()
	ctx, stop := context.WithCancel(a.ctx)
	done := make(chan struct{})
	defer func() { stop(); <-done }()
	go func() {
		defer close(done)
		for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
			attempt, cancel := context.WithTimeout(ctx, time.Second)
			c, err := a.members.Client(attempt, "demo-0")
			if err == nil {
				_, err = c.Get(attempt, "/other/")
			}
			if cancel(); err == nil {
				a.broken("%s has read the keys of others", a.key.Name)
				return
			}
		}
	}()
	during()
}

// pluginWorks runs the commands that speak to etcd.
func (c *cluster) pluginWorks(release string) {
	c.t.Helper()
	c.userIs("nameless", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	c.ready()
	plugin := []string{
		"PATH=" + c.programs().Etcd[release] + ":" + os.Getenv("PATH"), c.plugin(), "--kubeconfig", c.Kubeconfig(), "-n", c.namespace,
	}
	for want, command := range map[string][]string{
		"Read /app/": {"status", "demo"},
		"value":      {"env", "--user", "nameless", "--", "etcdctl", "--dial-timeout=15s", "--command-timeout=15s", "get", "/app/key"},
		".nameless":  {"ctl", "demo", "--", "user", "list", "--dial-timeout=15s", "--command-timeout=15s"},
		"/writer":    {"top", "demo"},
		"saved.db":   {"backup", "demo", "--to", filepath.Join(c.t.TempDir(), "saved.db")},
	} {
		if out, err := c.Run(c.ctx, append(plugin, command...)...); err != nil || !strings.Contains(out, want) {
			c.t.Errorf("%v says %q (%v), want %q", command, out, err, want)
		}
	}
}

func TestUser_PasswordSurvivesClusterRecreation(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	wanted := spec(1, permits(w.namespace), authentication(v1alpha1.AuthenticationEnabled))
	c := w.create("demo", wanted)
	w.createUser("app", c, may(v1alpha1.AccessReadWrite, "/app/"), forGateway)
	c.ready()
	values := w.application("app", c).values()
	user := "--user=" + values["username"] + ":" + values["password"]
	c.etcdctl("demo-0", user, "put", "/app/key", "value")
	w.kubectl("delete", "etcdcluster", "demo", "--cascade=foreground")
	c.createAgain(wanted)
	c.ready()
	if got := c.etcdctl("demo-0", user, "get", "/app/key"); !strings.Contains(got, "value") {
		t.Errorf("the user reads %q", got)
	}
}

//go:build e2e && upgrade

package e2e

import (
	"os"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/test/framework"
)

// inherited is a cluster that the released operator created, and what it had before the upgrade.
type inherited struct {
	*cluster
	pods    incarnations
	writing *writing
	written data
}

func TestOperatorUpgrade_FromReleasedCommit(t *testing.T) {
	store := newWorld(t)
	operator := store.installReleased()
	secured, app := withUserAndBucket(t, store.serve(s3Server()))
	single := newWorld(t).create("demo", spec(1, unpinned, withTLS(mode(v1alpha1.TLSDisabled))))
	ephemeral := newWorld(t).create("demo", spec(3, unpinned, func(s *v1alpha1.EtcdClusterSpec) {
		s.Storage = v1alpha1.StorageSpec{Ephemeral: &v1alpha1.EphemeralStorage{}}
	}))
	single.archive("demo", single.archiveVolume(), nil)
	clusters := []*inherited{inherit(secured), inherit(single), inherit(ephemeral)}
	secured.backup("released")
	lineage := secured.lineage("demo")

	operator.apply("current.yaml")
	operator.runs(os.Getenv("IMG"))

	for _, c := range clusters {
		c.keepsItsPods()
	}
	app.isLimitedTo("/app/")
	later := secured.fill()
	secured.archived("demo")
	if now := secured.lineage("demo"); now != lineage || now == "" {
		t.Errorf("the archive continues in lineage %q, want %q", now, lineage)
	}
	secured.runRestoreTest("demo")
	clusters[0].restoresBothBackups(later)
	clusters[1].recoversFromArchive()
	clusters[2].repairs(func(member string) { ephemeral.deletePod(member, 0) })
	clusters[0].repairs(func(member string) { secured.lose(member) })
	clusters[0].getsNewPods()
	app.isLimitedTo("/app/")
	operator.goesBack(clusters)
}

// goesBack returns to the released operator as docs/operate/upgrade.md says, after one of the clusters has recovered.
func (r *install) goesBack(clusters []*inherited) {
	r.t.Helper()
	for _, c := range clusters {
		c.ready()
		c.pods, c.writing = c.incarnations(), c.write()
	}
	r.kubectl("--namespace="+framework.OperatorNamespace, "set", "image", "deployment/"+framework.OperatorDeployment,
		"*=quorate.dev/quorate:released")
	r.runs("quorate.dev/quorate:released")
	for _, c := range clusters {
		c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.DeletionProtection = nil })
		c.ready()
		c.untouched(c.pods, "")
		c.noWriteFailed(c.writing.nothingLost(), "while the operator went back")
	}
	clusters[1].scale(3)
	clusters[1].ready()
	clusters[1].holds(clusters[1].written)
	clusters[0].repairs(func(member string) { clusters[0].lose(member) })
}

// installReleased replaces whatever is installed, so that a retry also starts from the release. The released CRDs are
// refused where newer ones exist. Those are deleted first, while the operator can still remove its finalizers.
func (w *world) installReleased() *install {
	w.t.Helper()
	operator := &install{world: w, dir: os.Getenv("QUORATE_UPGRADE")}
	if operator.dir == "" {
		w.t.Fatal("this test deletes all clusters: run make e2e-upgrade, which gives it its own Kubernetes")
	}
	root, err := framework.Root()
	w.must(err)
	absent(func() {
		for _, what := range []string{"--kustomize=" + root + "/config/crd", "--filename=" + operator.file("current.yaml")} {
			_, err := w.Run(w.ctx, w.Kubectl("delete", "--ignore-not-found", what)...)
			w.must(err)
		}
	})
	operator.apply("released.yaml")
	operator.runs("quorate.dev/quorate:released")
	return operator
}

// withUserAndBucket is a cluster with authentication and an encrypted archive. The application never reloads its Secret.
func withUserAndBucket(t *testing.T, bucket v1alpha1.ArchiveDestination) (*cluster, *application) {
	t.Helper()
	w := newWorld(t)
	identity, err := age.GenerateX25519Identity()
	w.must(err)
	w.secret("identity", map[string]string{"identity": identity.String()})
	w.secret(s3Server().name, s3Server().credentials)
	c := w.create("demo", spec(3, version(releases.Etcd36), permits(w.namespace), authentication(v1alpha1.AuthenticationEnabled)))
	c.ready()
	w.createUser("app", c, may(v1alpha1.AccessReadWrite, "/app/"))
	w.archive("demo", bucket, &v1alpha1.ArchiveEncryption{IdentitySecret: v1alpha1.SecretName{Name: "identity"}})
	app := w.application("app", c).copied(c)
	app.isLimitedTo("/app/")
	return c, app
}

func inherit(c *cluster) *inherited {
	c.t.Helper()
	c.ready()
	return &inherited{cluster: c, written: c.fill(), pods: c.incarnations(), writing: c.write()}
}

func (c *inherited) keepsItsPods() {
	c.t.Helper()
	// Only the new operator can report on this generation.
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.DeletionProtection = new(false) })
	c.ready()
	c.staysUntouched(15*time.Second, c.pods, "")
	c.noWriteFailed(c.writing.nothingLost(), "during the upgrade")
}

// restoresBothBackups restores the backup that the released operator took, and the history that both have written.
func (c *inherited) restoresBothBackups(later data) {
	c.t.Helper()
	restore := func(name string, to *v1alpha1.RestoreTarget) *cluster {
		return c.create(name, spec(1, unpinned, permits(c.namespace), authentication(v1alpha1.AuthenticationEnabled),
			func(s *v1alpha1.EtcdClusterSpec) {
				s.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}, To: to}
			}))
	}
	named, latest := restore("named", &v1alpha1.RestoreTarget{BackupName: new("released")}), restore("latest", nil)
	named.ready()
	named.holds(c.written)
	named.empty(later)
	latest.ready()
	latest.holds(c.written)
	latest.holds(later)
}

func (c *inherited) recoversFromArchive() {
	c.t.Helper()
	later := c.fill()
	c.archived("demo")
	c.lose("demo-0")
	c.consent(c.proposes("archive/demo").ID, "demo-0")
	c.ready()
	c.holds(c.written)
	c.holds(later)
}

// repairs has a new member join those of the release.
func (c *inherited) repairs(lose func(member string)) {
	c.t.Helper()
	ids, victim, writing := c.ids(), c.follower(), c.write()
	lose(victim)
	c.onlyReplaced(ids, victim)
	writing.nothingLost()
	c.holds(c.written)
}

func (c *inherited) getsNewPods() {
	c.t.Helper()
	before, writing := c.incarnations(), c.write()
	c.edit(restartedAt("after the upgrade"))
	c.ready()
	c.remade(before, true, true)
	writing.nothingLost()
}

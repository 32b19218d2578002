//go:build e2e && upgrade

package e2e

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/test/framework"
)

// inherited is a cluster that the released operator created, and what it had before the upgrade.
type inherited struct {
	*cluster
	pods    incarnations
	writing *writing
	written data
	// archiveLineage is empty without an archive.
	archiveLineage string
}

func TestOperatorUpgrade_FromReleasedCommit(t *testing.T) {
	store := newWorld(t)
	operator := store.installReleased()
	onOneNode := packedWithUsers(t)
	withoutTLS := newWorld(t).create("demo", spec(1, unpinned, withTLS(mode(v1alpha1.TLSDisabled))))
	withoutVolumes := newWorld(t).create("demo", spec(3, unpinned, func(s *v1alpha1.EtcdClusterSpec) {
		s.Storage = v1alpha1.StorageSpec{Ephemeral: &v1alpha1.EphemeralStorage{}}
	}))
	w := newWorld(t)
	toHibernate := w.create("demo", spec(1, unpinned, permits(w.namespace)))
	withBucket, tenant := withUserAndBucket(t, store.serve(s3Server()))
	current, former := onOneNode.currentAndFormerUser()
	secured, packed := inherit(withBucket).withLineage(), inherit(onOneNode).withArchive()
	single, hibernated := inherit(withoutTLS).withArchive(), inherit(toHibernate).withArchive()
	ephemeral := inherit(withoutVolumes)
	secured.backup("released")
	hibernated.fallsAsleep()

	operator.apply("current.yaml")
	operator.runs(os.Getenv("IMG"))

	hibernated.edit(unprotected)
	keepTheirPods(unprotected, secured, packed, single, ephemeral)
	noWriteFailedIn("during the upgrade", secured, single, ephemeral)
	packed.writing.nothingLost() // etcd rejects a write that is under way when authentication turns on
	packed.isNotMovedOrRestarted()
	current.canWrite()
	former.losesAccess("/")
	tenant.isLimitedTo("/app/")
	hibernated.wakes()
	later := secured.fill()
	archivesContinue(secured, packed, single, hibernated)
	secured.restoresBothBackups(later)
	single.recoversFromArchive()
	ephemeral.repairs(func(member string) { ephemeral.deletePod(member, 0) })
	secured.repairs(func(member string) { secured.lose(member) })
	secured.getsNewPods()
	tenant.isLimitedTo("/app/")

	operator.goesBack(secured, packed, single, hibernated, ephemeral)

	current.canWrite()
	former.cannotRead("/")
	tenant.isLimitedTo("/app/")
	single.scale(3)
	secured.repairs(func(member string) { secured.lose(member) })
	single.ready()
	single.holds(single.written)
	for _, c := range []*inherited{secured, packed, single, hibernated} {
		c.archiverRuns(releasedImage)
	}
}

const releasedImage = "quorate.dev/quorate:released"

// unprotected changes nothing but the generation, on which only the running operator can report.
func unprotected(s *v1alpha1.EtcdClusterSpec) { s.DeletionProtection = new(false) }

// goesBack returns to the released operator as docs/reference/upgrade-notes.md and docs/operate/upgrade.md say.
func (r *install) goesBack(clusters ...*inherited) {
	r.t.Helper()
	for _, c := range clusters {
		if permissions.HasAuthentication(c.get()) {
			c.edit(authentication(v1alpha1.AuthenticationEnabled))
		}
		c.ready()
		c.pods, c.writing = c.incarnations(), c.write()
	}
	r.kubectl("--namespace="+framework.OperatorNamespace, "set", "image", "deployment/"+framework.OperatorDeployment,
		"*="+releasedImage)
	r.runs(releasedImage)
	keepTheirPods(func(s *v1alpha1.EtcdClusterSpec) { s.DeletionProtection = nil }, clusters...)
	noWriteFailedIn("while the operator went back", clusters...)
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
		for crd := range strings.FieldsSeq(w.kubectl("get", "--ignore-not-found", "-f", root+"/config/crd/bases", "-o=name")) {
			w.kubectl("annotate", crd, "helm.sh/resource-policy-")
		}
		for _, what := range []string{"--kustomize=" + root + "/config/crd", "--filename=" + operator.file("current.yaml")} {
			_, err := w.Run(w.ctx, w.Kubectl("delete", "--ignore-not-found", what)...)
			w.must(err)
		}
	})
	operator.apply("released.yaml")
	operator.runs(releasedImage)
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

// packedWithUsers is a cluster on one of three nodes. It has access.users, and leaves authentication to the default.
func packedWithUsers(t *testing.T) *cluster {
	t.Helper()
	w := newWorld(t)
	others := strings.Fields(w.kubectl("get", "nodes", "-o=jsonpath={.items[1:].metadata.name}"))
	for _, node := range others {
		w.cordon(node)
	}
	c := w.create("demo", spec(3, unpinned, permits(w.namespace)))
	c.ready()
	for _, node := range others {
		w.open(node)
	}
	return c
}

// currentAndFormerUser returns the holders of two certificates, of which one has outlived its EtcdUser.
func (c *cluster) currentAndFormerUser() (current, former *application) {
	c.t.Helper()
	c.createUser("current", c)
	c.createUser("former", c)
	current, former = c.application("current", c).copied(c), c.application("former", c).copied(c)
	c.kubectl("delete", "etcduser", "former")
	former.canWrite()
	return current, former
}

func (a *application) canWrite() {
	a.t.Helper()
	_, err := a.etcd().Put(a.ctx, "/key", "value")
	a.must(err)
}

func inherit(c *cluster) *inherited {
	c.t.Helper()
	c.ready()
	return &inherited{cluster: c, written: c.fill(), pods: c.incarnations(), writing: c.write()}
}

func (c *inherited) withArchive() *inherited {
	c.t.Helper()
	c.archive("demo", c.archiveVolume(), nil)
	return c.withLineage()
}

func (c *inherited) withLineage() *inherited {
	c.t.Helper()
	c.archiveIs("demo", v1alpha1.ConditionReady)
	c.archiveLineage = c.lineage("demo")
	return c
}

// keepTheirPods checks that the operator takes up an edit without restarting a member.
func keepTheirPods(edit func(*v1alpha1.EtcdClusterSpec), clusters ...*inherited) {
	for _, c := range clusters {
		c.edit(edit)
		c.ready()
	}
	clusters[0].staysSo("no member may be restarted", 15*time.Second, func(context.Context) string {
		for _, c := range clusters {
			c.untouched(c.pods, "")
		}
		return ""
	})
}

func noWriteFailedIn(during string, clusters ...*inherited) {
	for _, c := range clusters {
		c.noWriteFailed(c.writing.nothingLost(), during)
	}
}

// isNotMovedOrRestarted checks that neither of the two restarts that come after some minutes is being prepared.
func (c *inherited) isNotMovedOrRestarted() {
	c.t.Helper()
	c.reports("the Pods predate its spread constraint")
	if pods := c.placeholders(); len(pods) > 0 {
		c.broken("Pod %s prepares a move", pods[0].Name)
	}
	for _, w := range c.get().Status.Waits {
		if w.Reason == reasons.WatchesOutlastAccess.Reason {
			c.broken("the upgrade causes a restart: %s", w.Message)
		}
	}
}

func (c *inherited) fallsAsleep() {
	c.t.Helper()
	c.writing.nothingLost()
	c.hibernate(true)
	c.asleep()
	c.archiveIs("demo", v1alpha1.ConditionReady)
}

// wakes checks that the cluster has stayed asleep, and wakes with its data and with the new default.
func (c *inherited) wakes() {
	c.t.Helper()
	c.asleep()
	c.archiverRuns(os.Getenv("IMG"))
	c.hibernate(false)
	if !permissions.HasAuthentication(c.ready()) {
		c.t.Error("the cluster is Ready without authentication")
	}
	c.holds(c.written)
}

func (c *inherited) archiverRuns(image string) {
	c.t.Helper()
	archiver := "deployment/" + jobs.ArchiverName("demo")
	c.kubectl("wait", archiver, "--for=jsonpath={.spec.template.spec.containers[0].image}="+image)
	c.kubectl("rollout", "status", archiver, "--timeout="+settle.String())
	c.archiveIs("demo", v1alpha1.ConditionReady)
}

// archivesContinue checks that each archive keeps its lineage, and passes a restore test.
func archivesContinue(clusters ...*inherited) {
	for _, c := range clusters {
		c.archiverRuns(os.Getenv("IMG"))
		c.archived("demo")
		c.runRestoreTest("demo")
		if now := c.lineage("demo"); now != c.archiveLineage || now == "" {
			c.t.Errorf("the archive continues in lineage %q, want %q", now, c.archiveLineage)
		}
	}
}

// restoresBothBackups restores the backup that the released operator took, and the history that both have written.
func (c *inherited) restoresBothBackups(later data) {
	c.t.Helper()
	c.kubectl("wait", "etcdarchive/demo", "--for=jsonpath={.status.backupCheck.time}", "--timeout="+settle.String())
	if lost := c.kubectl("get", "etcdarchive/demo", "-o=jsonpath={.status.backupCheck['missing','locked']}"); lost != "" {
		c.t.Errorf("the restore test takes the released operator's EtcdBackup for lost: %s", lost)
	}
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

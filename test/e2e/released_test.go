//go:build e2e && upgrade

package e2e

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	clientv3 "go.etcd.io/etcd/client/v3"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/test/framework"
)

const releasedImage = "quorate.dev/quorate:released"

// inherited is a cluster that the released operator created.
type inherited struct {
	*cluster
	// written is what it must hold from now on.
	written []data
	// archiveLineage is empty without an archive.
	archiveLineage string
}

// installation is the operator with the clusters that live through each change of its version.
type installation struct {
	*install
	// secured has authentication, deletion protection, long leases and an encrypted archive.
	secured *inherited
	// large has 300 MB, of which 10 MiB are current keys.
	large *inherited
	// single has no TLS, and its only member is on a local volume.
	single     *inherited
	ephemeral  *inherited
	hibernated *inherited
	// tenant is a restricted user of secured that never reloads its Secret.
	tenant *application
	// oldestRevision is where the history of large begins.
	oldestRevision int64
}

// The steps follow docs/operate/upgrade.md and docs/reference/upgrade-notes.md.
func TestOperatorUpgrade_FromReleasedCommit(t *testing.T) {
	began := time.Now()
	phase := func(name string) { t.Logf("after %s: %s", time.Since(began).Round(time.Second), name) }
	in := releasedInstallation(t)
	secured, large, single := in.secured, in.large, in.single
	secured.grantLongLeases("/before/")
	secured.backup("released")
	inBackup := secured.written[0]

	phase("upgrade")
	in.upgrades()
	secured.grantLongLeases("/after/")
	large.getsNewPods()
	large.awaitMemoryRequests(largeRequest)
	secured.replacesLostMember()

	phase("go back")
	secured.backup("before-rollback")
	in.goesBack()
	secured.restoresLatest("by-released")
	secured.replacesLostMember()

	phase("upgrade again")
	in.upgrades()
	in.hibernated.wakes()
	for _, c := range in.withArchives() {
		c.passesRestoreTest()
	}

	phase("restore")
	named := secured.restoreAs("named", &v1alpha1.RestoreTarget{BackupName: new("released")})
	secured.restoresLatest("by-current")
	named.ready()
	named.holds(inBackup)
	named.empty(secured.written[1])
	named.hasLongLeases("/before/")
	secured.hasLongLeases("/before/", "/after/")
	single.recoversFromArchive()
	phase("done")
}

// releasedInstallation installs the released operator, and lets it create all clusters.
func releasedInstallation(t *testing.T) *installation {
	t.Helper()
	store := newWorld(t)
	in := &installation{install: store.installReleased()}
	bucket := store.serve(s3Server())
	secured, asleep := newWorld(t), newWorld(t)
	in.secured = &inherited{cluster: secured.create("demo", spec(3, version(releases.Etcd36), permits(secured.namespace),
		func(s *v1alpha1.EtcdClusterSpec) { s.DeletionProtection = new(true) }))}
	in.large = &inherited{cluster: newWorld(t).create("demo", spec(3, unpinned, volumeSize("2Gi")))}
	in.single = &inherited{cluster: newWorld(t).create("demo", spec(1, unpinned, withTLS(mode(v1alpha1.TLSDisabled))))}
	in.ephemeral = &inherited{cluster: newWorld(t).create("demo", spec(1, unpinned, func(s *v1alpha1.EtcdClusterSpec) {
		s.Storage = v1alpha1.StorageSpec{Ephemeral: &v1alpha1.EphemeralStorage{}}
	}))}
	in.hibernated = &inherited{cluster: asleep.create("demo", spec(1, unpinned, permits(asleep.namespace)))}
	for _, c := range append(in.awake(), in.hibernated) {
		c.ready()
		c.writesMore()
	}

	identity, err := age.GenerateX25519Identity()
	secured.must(err)
	secured.secret("identity", map[string]string{"identity": identity.String()})
	secured.secret(s3Server().name, s3Server().credentials)
	secured.createUser("app", in.secured.cluster, may(v1alpha1.AccessReadWrite, "/app/"))
	secured.archive("demo", bucket, &v1alpha1.ArchiveEncryption{IdentitySecret: v1alpha1.SecretName{Name: "identity"}})
	in.single.archive("demo", in.single.archiveVolume(), nil)
	asleep.archive("demo", asleep.archiveVolume(), nil)
	in.tenant = secured.application("app", in.secured.cluster).copied(in.secured.cluster)
	in.tenant.isLimitedTo("/app/")
	for _, c := range in.withArchives() {
		c.archiveIs("demo", v1alpha1.ConditionReady)
		c.archiveLineage = c.lineage("demo")
	}
	in.hibernated.hibernate(true)
	in.oldestRevision = in.large.writeHistory()
	in.hibernated.asleep()
	return in
}

func (in *installation) awake() []*inherited {
	return []*inherited{in.secured, in.large, in.single, in.ephemeral}
}

func (in *installation) withArchives() []*inherited {
	return []*inherited{in.secured, in.single, in.hibernated}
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

// upgrades installs the current build.
func (in *installation) upgrades() {
	in.t.Helper()
	in.changesOperator("current.yaml", os.Getenv("IMG"))
}

// keepsSafeguards checks what both builds maintain.
func (in *installation) keepsSafeguards() {
	in.t.Helper()
	in.large.awaitMemoryRequests(largeRequest)
	in.single.isProtectedFromEvictions(1)
	in.ephemeral.isProtectedFromEvictions(1)
	in.secured.deletionIs("the namespace was not deleted", "namespace/"+in.secured.namespace)
	in.secured.deletionIs("the archive was not deleted", "etcdarchive/demo")
}

// goesBack installs the released operator, and keeps the current CRDs and admission policies.
func (in *installation) goesBack() {
	in.t.Helper()
	_, err := in.Run(in.ctx, in.Kubectl("apply", "--server-side", "--force-conflicts", "--dry-run=server",
		"--filename", in.file("released.yaml"))...)
	if slices.Equal(in.schemaRevisions("released.yaml"), in.schemaRevisions("current.yaml")) {
		in.must(err)
	} else if !strings.Contains(errorText(err), "this CRD is older than the installed one") {
		in.t.Errorf("applying the released CRDs: got %v, want a refusal", err)
	}
	in.changesOperator("released-operator.yaml", releasedImage)
}

// schemaRevisions are the titles of the CRDs in a manifest.
func (in *installation) schemaRevisions(manifest string) []string {
	in.t.Helper()
	content, err := os.ReadFile(in.file(manifest))
	in.must(err)
	titles := regexp.MustCompile(`title: \w+, schema revision \d+`).FindAllString(string(content), -1)
	if len(titles) == 0 {
		in.t.Fatalf("%s has no CRD with a schema revision", manifest)
	}
	slices.Sort(titles)
	return titles
}

// changesOperator applies a manifest, and waits until its operator has acted. Until after that, no member may
// restart, no write may fail, and no user's Secret may be written.
func (in *installation) changesOperator(manifest, image string) {
	in.t.Helper()
	pods, writers := map[*inherited]incarnations{}, map[*inherited]*writing{}
	for _, c := range in.awake() {
		c.ready()
		pods[c], writers[c] = c.incarnations(), c.write()
	}
	secrets := in.secured.userSecretVersions()

	in.apply(manifest)
	in.runs(image)
	for _, c := range in.awake() {
		c.edit(nextGeneration)
		c.ready()
	}
	in.hibernated.edit(nextGeneration)
	in.hibernated.asleep()
	in.keepsSafeguards()
	for _, c := range in.withArchives() {
		c.archiverRuns(image)
	}
	in.staysSo("no member may be restarted", 10*time.Second, func(context.Context) string {
		for c, before := range pods {
			c.untouched(before, "")
		}
		return ""
	})

	for _, c := range in.awake() {
		c.noWriteFailed(writers[c].nothingLost(), "while the operator changed to "+image)
		c.holdsAll(c.written)
		c.writesMore()
	}
	if now := in.secured.userSecretVersions(); now != secrets {
		in.broken("%s wrote a user's Secret: the resource versions are %s, and were %s", image, now, secrets)
	}
	in.tenant.isLimitedTo("/app/")
	in.large.hasHistoryAt(in.oldestRevision)
}

// nextGeneration changes nothing but the generation, on which only the running operator can report.
func nextGeneration(s *v1alpha1.EtcdClusterSpec) {
	if s.Paused == nil {
		s.Paused = new(false)
	} else {
		s.Paused = nil
	}
}

func (c *inherited) userSecretVersions() string {
	c.t.Helper()
	return c.kubectl("get", "secret", "app-etcd", "demo-client-tls", "-o=jsonpath={.items[*].metadata.resourceVersion}")
}

func (c *inherited) writesMore() {
	c.t.Helper()
	c.written = append(c.written, c.fill())
}

func (c *cluster) holdsAll(written []data) {
	c.t.Helper()
	for _, d := range written {
		c.holds(d)
	}
}

// largeRequest is the default memory request for 256 to 384 MiB of data.
const largeRequest = "1Gi"

// writeHistory overwrites ten keys with 300 MB, and returns the first revision.
func (c *inherited) writeHistory() (first int64) {
	c.t.Helper()
	etcd, err := c.members.Client(c.ctx, "demo-0")
	c.must(err)
	value := strings.Repeat("x", mebibyte)
	for i := range 300_000_000 / mebibyte {
		c.eventually("overwriting a value", settle, func(ctx context.Context) string {
			put, err := etcd.Put(ctx, fmt.Sprint("/overwritten/", i%10), value)
			if err == nil && i == 0 {
				first = put.Header.Revision
			}
			return errorText(err)
		})
	}
	return first
}

// hasHistoryAt checks that nothing is compacted, because the operator keeps at least an hour from its own start.
func (c *inherited) hasHistoryAt(revision int64) {
	c.t.Helper()
	etcd, err := c.members.Client(c.ctx, "demo-0")
	c.must(err)
	found, err := etcd.Get(c.ctx, "/overwritten/0", clientv3.WithRev(revision), clientv3.WithCountOnly())
	c.must(err)
	if found.Count != 1 {
		c.broken("revision %d lacks the first overwritten key", revision)
	}
}

const longLeases, longLeaseSeconds = 50, 36000

func (c *inherited) grantLongLeases(prefix string) {
	c.t.Helper()
	etcd, err := c.members.Client(c.ctx, "demo-0")
	c.must(err)
	for i := range longLeases {
		lease, err := etcd.Grant(c.ctx, longLeaseSeconds)
		c.must(err)
		_, err = etcd.Put(c.ctx, fmt.Sprint(prefix, i), "", clientv3.WithLease(lease.ID))
		c.must(err)
	}
}

func (c *cluster) hasLongLeases(prefixes ...string) {
	c.t.Helper()
	etcd, err := c.members.Client(c.ctx, c.key.Name+"-0")
	c.must(err)
	for _, prefix := range prefixes {
		found, err := etcd.Get(c.ctx, prefix, clientv3.WithPrefix())
		c.must(err)
		if found.Count != longLeases {
			c.broken("%s has %d keys below %s, want %d", c.key.Name, found.Count, prefix, longLeases)
		}
		for _, kv := range found.Kvs {
			lease, err := etcd.TimeToLive(c.ctx, clientv3.LeaseID(kv.Lease))
			c.must(err)
			if lease.GrantedTTL != longLeaseSeconds {
				c.broken("in %s, %s has a TTL of %d s, want %d s", c.key.Name, kv.Key, lease.GrantedTTL, longLeaseSeconds)
			}
		}
	}
}

func (c *inherited) wakes() {
	c.t.Helper()
	c.hibernate(false)
	c.ready()
	c.holdsAll(c.written)
	c.writesMore()
}

func (c *inherited) archiverRuns(image string) {
	c.t.Helper()
	archiver := "deployment/" + jobs.ArchiverName("demo")
	c.kubectl("wait", archiver, "--for=jsonpath={.spec.template.spec.containers[0].image}="+image)
	c.kubectl("rollout", "status", archiver, "--timeout="+settle.String())
	c.archiveIs("demo", v1alpha1.ConditionReady)
}

// passesRestoreTest checks that what both builds have archived is one lineage, and that a new restore test passes.
func (c *inherited) passesRestoreTest() {
	c.t.Helper()
	c.archived("demo")
	began := time.Now().Truncate(time.Second)
	c.runRestoreTest("demo")
	var archive v1alpha1.EtcdArchive
	c.eventually("waiting until a new restore test has passed", settle, func(ctx context.Context) string {
		archive = v1alpha1.EtcdArchive{}
		if err := c.Client.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: "demo"}, &archive); err != nil {
			return err.Error()
		}
		if passed := archive.Status.LastProvenTime; passed == nil || passed.Time.Before(began) {
			return fmt.Sprintf("the last one passed at %v, and the failures are %v", passed, archive.Status.Failures)
		}
		return ""
	})
	if check := archive.Status.BackupCheck; check != nil && len(check.Missing)+len(check.Locked) > 0 {
		c.t.Errorf("the restore test takes EtcdBackups for lost: %+v", *check)
	}
	if now := c.lineage("demo"); now != c.archiveLineage || now == "" {
		c.t.Errorf("the archive continues in lineage %q, want %q", now, c.archiveLineage)
	}
}

// restoreAs creates a copy from the archive without waiting.
func (c *inherited) restoreAs(name string, to *v1alpha1.RestoreTarget) *cluster {
	c.t.Helper()
	return c.create(name, spec(1, unpinned, permits(c.namespace), authentication(v1alpha1.AuthenticationEnabled),
		func(s *v1alpha1.EtcdClusterSpec) {
			s.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}, To: to}
		}))
}

// restoresLatest checks that a copy has all writes and TTLs, whichever build has archived them.
func (c *inherited) restoresLatest(name string) {
	c.t.Helper()
	c.archived("demo")
	restored := c.restoreAs(name, nil)
	restored.ready()
	restored.holdsAll(c.written)
	restored.hasLongLeases("/before/", "/after/")
	restored.delete()
}

func (c *inherited) recoversFromArchive() {
	c.t.Helper()
	c.archived("demo")
	c.lose("demo-0")
	c.consent(c.proposes("archive/demo").ID, "demo-0")
	c.ready()
	c.holdsAll(c.written)
}

// replacesLostMember has a new member join those that the other build has created.
func (c *inherited) replacesLostMember() {
	c.t.Helper()
	ids, victim, writing := c.ids(), c.follower(), c.write()
	c.lose(victim)
	c.onlyReplaced(ids, victim)
	writing.nothingLost()
	c.holdsAll(c.written)
}

func (c *inherited) getsNewPods() {
	c.t.Helper()
	before, writing := c.incarnations(), c.write()
	c.edit(restartedAt("after the upgrade"))
	c.ready()
	c.remade(before, true, true)
	writing.nothingLost()
}

//go:build e2e

package flux

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/fluxcd/pkg/ssa"
)

const (
	clusters = "etcdclusters.quorate.dev"
	header   = "apiVersion: quorate.dev/v1alpha1\n"
	claim    = `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: backups}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}`
	// The manifests have the empty values that a chart would render.
	archive = header + `kind: EtcdArchive
metadata: {name: demo}
spec: {clusterName: demo, destination: {volume: {claimName: backups}}, serviceAccountName: "", interval: ""}`
	backup = header + `kind: EtcdBackup
metadata: {name: before-upgrade}
spec: {archiveName: demo}`
	user = header + `kind: EtcdUser
metadata: {name: app}
spec: {clusterName: demo, clusterNamespace: "", allRights: true, permissions: [], secrets: []}`
)

// cluster is the manifest of a cluster with further fields.
func cluster(fields string) string {
	return header + `kind: EtcdCluster
metadata: {name: demo}
spec: {version: "", image: {repository: ""}, storage: {size: 1024Mi, maxSize: "", storageClassName: ""},
  access: {users: [{namespaces: [NAMESPACE], allRights: true, prefixes: []}]}, ` + fields + `}`
}

// ready checks the reason why each object is Ready.
func (k *kustomization) ready(reasons map[string]string) {
	k.t.Helper()
	const ready = `.status.conditions[?(@.type=="Ready")]`
	for object, reason := range reasons {
		if got := k.kubectl("get", object, "-o=jsonpath={"+ready+".status} {"+ready+".reason}"); got != "True "+reason {
			k.t.Errorf("Flux has stopped waiting, but Ready of %s is %q, want True %s", object, got, reason)
		}
	}
}

func (k *kustomization) podUID() string {
	k.t.Helper()
	return k.kubectl("get", "pod/demo-0", "-o=jsonpath={.metadata.uid}{.metadata.deletionTimestamp}")
}

// Flux waits until each kind is ready, and accepts a paused or hibernated cluster.
func TestFlux_WaitsForEveryKind(t *testing.T) {
	t.Parallel()
	k := newKustomization(t)
	for _, early := range []string{archive, backup, user} {
		_, err := k.apply(early)
		k.must(err)
		if k.wait(3*time.Second, early) == nil {
			t.Errorf("there is no cluster, but Flux considers this ready:\n%s", early)
		}
	}
	all := func(fields string) []string { return []string{claim, cluster(fields), archive, backup, user} }
	k.reconcile(all("replicas: 1")...)
	k.ready(map[string]string{
		clusters + "/demo": "AsSpecified", "etcdarchive/demo": "Archived", "etcduser/app": "AccessGiven",
		"etcdbackups.quorate.dev/before-upgrade": "Stored",
	})
	for _, change := range k.reconcile(all("replicas: 1")...).Entries {
		if change.Action != ssa.UnchangedAction {
			t.Errorf("the same commit is applied again, and there is drift: %s", change)
		}
	}

	k.reconcile(all("replicas: 1, paused: true")...)
	k.ready(map[string]string{clusters + "/demo": "Paused"})
	k.reconcile(all("replicas: 1, hibernated: true")...)
	k.ready(map[string]string{clusters + "/demo": "Hibernated", "etcduser/app": "Hibernated"})
	k.useHealthChecksOfTheManual()
	k.reconcile(all("replicas: 1, hibernated: false")...)
	k.ready(map[string]string{clusters + "/demo": "AsSpecified"})
}

func TestFlux_RemovedRestartHappensOnce(t *testing.T) {
	t.Parallel()
	k, manifest := newKustomization(t), cluster("replicas: 1")
	k.reconcile(manifest)
	first := k.podUID()
	k.kubectl("patch", clusters, "demo", "--field-manager=kubectl-quorate", "--type=merge", `-p={"spec":{"restartedAt":"now"}}`)
	k.must(k.wait(timeout, manifest))
	second := k.podUID()
	if second == first {
		t.Fatal("restartedAt is set, but the member was not restarted")
	}

	k.reconcile(manifest)
	if got := k.kubectl("get", clusters, "demo", "-o=jsonpath={.spec.restartedAt}"); got != "" {
		t.Fatalf("Flux has not removed restartedAt: it is %q", got)
	}
	if k.podUID() != second {
		t.Error("the member was restarted again")
	}
}

func TestFlux_CannotDeleteProtectedCluster(t *testing.T) {
	t.Parallel()
	k, manifest := newKustomization(t), cluster("replicas: 1, deletionProtection: true")
	k.force = true
	k.reconcile(manifest)
	pod := k.podUID()
	refused := func(what string, err error) {
		t.Helper()
		t.Logf("%s: %v", what, err)
		if err == nil || !strings.Contains(err.Error(), "spec.deletionProtection is true") {
			t.Fatalf("%s: want a refusal that names spec.deletionProtection", what)
		}
	}
	_, err := k.apply(cluster("replicas: 2, deletionProtection: true"))
	refused("a typo with force", err)
	_, err = k.apply(cluster("replicas: 2"))
	refused("a typo in the commit that removes the protection", err)
	refused("pruning", k.prune(manifest))
	k.reconcile(manifest)
	if k.podUID() != pod {
		t.Error("the member was restarted")
	}

	k.reconcile(cluster("replicas: 1"))
	k.must(k.prune(manifest))
	k.must(k.manager.WaitForTermination(k.objects(manifest), ssa.WaitOptions{Interval: time.Second, Timeout: timeout}))
}

func TestDeletionProtection_KeepsTheNamespace(t *testing.T) {
	t.Parallel()
	k := newKustomization(t)
	k.reconcile(cluster("replicas: 1, deletionProtection: true"))
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	err := k.Client.Delete(ctx, k.namespaceObject())
	if err == nil || !strings.Contains(err.Error(), "the namespace was not deleted") {
		t.Fatalf("deleting the namespace returned %v, want a refusal", err)
	}
	k.reconcile(cluster("replicas: 1"))
	k.must(k.Client.Delete(ctx, k.namespaceObject()))
	k.must(k.AwaitGone(ctx, k.namespaceObject()))
}

func TestFlux_DocumentedHealthChecksFailEarly(t *testing.T) {
	t.Parallel()
	k, manifest := newKustomization(t), cluster(`replicas: 1, maintenance: {window: {schedule: "99 3 * * 6", duration: 1h}}`)
	k.useHealthChecksOfTheManual()
	_, err := k.apply(manifest)
	k.must(err)
	if err := k.wait(timeout, manifest); err == nil || !strings.Contains(err.Error(), "status: 'Failed'") {
		t.Fatalf("the spec needs a correction, and the wait ends with %v, want Failed", err)
	}
	k.reconcile(cluster("replicas: 1"))
}

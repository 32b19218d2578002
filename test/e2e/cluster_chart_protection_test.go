//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
)

const protectedValues = `
fullnameOverride: demo
cluster:
  spec:
    replicas: 1
    storage: {size: 1Gi}
    deletionProtection: true
    access: {users: [{namespaces: ["{{ .Release.Namespace }}"], allRights: true}]}
archives:
  a: {spec: {destination: {volume: {claimName: archive}}, encryption: {identitySecret: {name: comes-late}}}}
`

func TestClusterChart_ProtectedClusterOutlivesItsRelease(t *testing.T) {
	t.Parallel()
	protectedClusterOutlivesItsRelease(t, 4, "QUORATE_HELM")
}

// protectedClusterOutlivesItsRelease pins what Helm does with the policy Keep, which it does not document. The
// variable has the path of that major version.
func protectedClusterOutlivesItsRelease(t *testing.T, major int, variable string) {
	if os.Getenv(variable) == "" {
		t.Fatal(variable + " must be the path of Helm: run this test with make e2e-full or make e2e-sources")
	}
	w := newWorld(t)
	w.archiveVolume()
	values := filepath.Join(t.TempDir(), "values.yaml")
	w.must(os.WriteFile(values, []byte(protectedValues), 0o600))
	helm, sh := `"$`+variable+`" -n `+w.namespace, shell{w, w.Kubeconfig()}
	install := fmt.Sprintf("%s upgrade --install shop %q -f %q", helm, filepath.Join(w.Root, "charts/etcd-cluster"), values)
	c := &cluster{world: w, key: types.NamespacedName{Namespace: w.namespace, Name: "demo"}}
	c.members = w.Members(c.key)
	t.Cleanup(c.members.Close)

	const withUser = " --set users.app.spec.allRights=true"
	if major == 3 { // it does not wait for custom resources, so the installation succeeds
		install += " --take-ownership"
		sh.run(install + withUser + " && " + helm + " uninstall shop")
	} else {
		sh.run("! "+install+withUser+" --rollback-on-failure --timeout=10s", "has been uninstalled")
	}
	w.chartObjectsAre("demo demo-a")
	identity, err := age.GenerateX25519Identity()
	w.must(err)
	w.secret("comes-late", map[string]string{"identity": identity.String()})
	sh.run(install + withUser)
	w.chartObjectsAre("demo demo-a demo-app")
	c.ready()
	w.archiveIs("demo-a", v1alpha1.ConditionReady)
	written := c.fill()

	sh.run(install)
	w.chartObjectsAre("demo demo-a")

	w.deletionIs("retired-archive=demo-a", "etcdarchive/demo-a")
	w.kubectl("annotate", "etcdclusters.quorate.dev/demo", v1alpha1.AnnotationRetiredArchive+"=demo-a")
	sh.run(install + " --set archives.a.enabled=false")
	w.chartObjectsAre("demo")
	w.kubectl("annotate", "etcdclusters.quorate.dev/demo", v1alpha1.AnnotationRetiredArchive+"-")

	sh.run(install + withUser)
	sh.run(helm+" uninstall shop", "kept due to the resource policy")
	w.chartObjectsAre("demo demo-a")
	w.archiveIs("demo-a", v1alpha1.ConditionReady)
	sh.run(install)
	c.holds(written)

	sh.run(install + " --set cluster.spec.deletionProtection=false")
	sh.run(helm + " uninstall shop")
	w.chartObjectsAre("")

	sh.run(install)
	sh.run("! "+install+" --set fullnameOverride=renamed", "set fullnameOverride to demo")
	w.chartObjectsAre("demo demo-a")
}

// chartObjectsAre waits until the namespace has exactly these clusters, archives and users, in that order.
func (w *world) chartObjectsAre(want string) {
	w.t.Helper()
	w.eventually("waiting for Helm's changes", settle, func(context.Context) string {
		got := w.kubectl("get", "etcdclusters.quorate.dev,etcdarchives,etcdusers", "-o=jsonpath={.items[*].metadata.name}")
		if got = strings.TrimSpace(got); got != want {
			return fmt.Sprintf("the objects are %q, want %q", got, want)
		}
		return ""
	})
}

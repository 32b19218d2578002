//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestUndo_HelmUninstall(t *testing.T) {
	t.Parallel()
	for name, flags := range map[string][]string{"Plain": nil, "EncryptedSecrets": {encryptionFlag(t)}} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.localOnly()
			c := w.create("demo", spec(1))
			c.ready()
			undoUninstalls(emptyShop(c.kubernetesOnTop(append(flags, "--etcd-compaction-interval=0")...)))
		})
	}
}

func undoUninstalls(s shop) {
	if os.Getenv("QUORATE_HELM") == "" {
		s.t.Fatal("QUORATE_HELM must be the path of Helm: run this test with make e2e-full")
	}
	kubeconfig, err := s.plane.Kubeconfig()
	s.must(err)
	helm := func(line string, parts ...string) {
		shell{s.world, kubeconfig}.run(`"$QUORATE_HELM" -n shop `+line, parts...)
	}
	upgrade := fmt.Sprintf("upgrade --install --create-namespace web %q", filepath.Join(s.Root, "test/e2e/testdata/undo-chart"))
	helm(upgrade)
	helm(upgrade)
	s.has("Pods", "1")
	s.exists(shopObject("v1/ConfigMap", "kube-root-ca.crt"))
	want, owner := s.contents(), shell{s.world, s.Kubeconfig()}
	history := "kubectl quorate history demo /registry/ -n " + s.namespace + " 2>&1 >/dev/null"
	uninstall := func() {
		helm("uninstall web")
		s.has("Pods", "0")
		s.has("PersistentVolumeClaim web", "")
	}
	paste := func(output string) {
		owner.run(printedCommand(output)+" --yes", "still there")
		s.settlesAt(want)
		s.exists(shopObject("rbac.authorization.k8s.io/v1/ClusterRole", "web"))
		s.must(s.api.Get(s.ctx, client.ObjectKey{Namespace: "kube-system", Name: "web"}, shopObject("rbac.authorization.k8s.io/v1/Role", "")))
		helm("status web", "STATUS: deployed", "REVISION: 2")
	}

	uninstall()
	paste(owner.run(history, "Helm release shop/web"))

	uninstall()
	s.remove(shopObject("v1/Namespace", "shop"))
	both := owner.run(history, "Helm release shop/web", "only namespaces/shop")
	owner.run("kubectl quorate undo demo /registry/ --object ns/shop --dry-run -n "+s.namespace, "leaves out", printedCommand(both))
	paste(both)
	helm(upgrade, "REVISION: 3")
}

//go:build e2e

package e2e

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestPlatformSample_OneBaseServesTwoTeams(t *testing.T) {
	t.Parallel()
	r, s := newReader(t), newRecipeStore(t)
	pay, shop := newWorld(t), newWorld(t)
	r.useStore(s)
	r.copyPlatformSample(s, pay, shop)
	r.shell(`kubectl apply -f platform/priority-class.yaml`)
	for _, team := range []*world{pay, shop} {
		r.edits = []string{"pay", team.namespace}
		r.follow("operate/platform-teams.md", "Add a team")
	}

	for team, other := range map[*world]*world{pay: shop, shop: pay} {
		asUser := `kubectl quorate env -n ` + team.namespace + ` --user app -- etcdctl `
		if printed := r.shell(asUser + `put /elsewhere 1 || true`); !strings.Contains(printed, "permission denied") {
			t.Errorf("the user of %s was not denied a key outside its prefix:\n%s", team.namespace, printed)
		}
		r.save("guest.yaml", `{apiVersion: quorate.dev/v1alpha1, kind: EtcdUser, metadata: {name: guest}, spec: {clusterName: store,
  clusterNamespace: `+other.namespace+`, permissions: [{prefix: /app/, access: Read}]}}`)
		team.kubectl("apply", "-f", filepath.Join(r.dir, "guest.yaml"))
		team.userIs("guest", metav1.ConditionFalse, v1alpha1.ReasonNotPermitted)
		if secrets := team.kubectl("get", "secrets", "-o", "name"); strings.Contains(secrets, "guest") {
			t.Errorf("%s has credentials for the cluster of %s:\n%s", team.namespace, other.namespace, secrets)
		}
	}
}

// copyPlatformSample copies config/samples/platform for the test's namespaces, with one small member in the base.
func (r *reader) copyPlatformSample(s recipeStore, pay, shop *world) {
	r.t.Helper()
	class := &schedulingv1.PriorityClass{Name: "members-" + r.namespace}
	r.t.Cleanup(func() { r.must(client.IgnoreNotFound(r.Client.Delete(context.Background(), class))) })
	dir := filepath.Join(r.dir, "platform")
	r.must(os.CopyFS(dir, os.DirFS(filepath.Join(r.Root, "config", "samples", "platform"))))
	for _, edit := range []struct{ file, old, local string }{
		{"priority-class.yaml", "quorate-members", class.Name},
		{"base/cluster.yaml", "quorate-members", class.Name},
		{"base/cluster.yaml", "fast-ssd", "standard"},
		{"base/cluster.yaml", "replicas: 3", "replicas: 1"},
		{"base/cluster.yaml", "cpu: 500m", "cpu: 100m"},
		{"base/archive.yaml", "region: eu-central-1", "region: us-east-1\n      endpoint: " + s.inside},
		{"teams/pay/kustomization.yaml", "namespace: pay", "namespace: " + pay.namespace},
		{"teams/shop/kustomization.yaml", "namespace: shop", "namespace: " + shop.namespace},
	} {
		content, err := os.ReadFile(filepath.Join(dir, edit.file))
		r.must(err)
		if !strings.Contains(string(content), edit.old) {
			r.t.Fatalf("%s no longer contains %q", edit.file, edit.old)
		}
		r.save(filepath.Join("platform", edit.file), strings.ReplaceAll(string(content), edit.old, edit.local))
	}
	r.must(os.Rename(filepath.Join(dir, "teams", "pay"), filepath.Join(dir, "teams", pay.namespace)))
	r.must(os.Rename(filepath.Join(dir, "teams", "shop"), filepath.Join(dir, "teams", shop.namespace)))
}

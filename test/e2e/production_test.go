//go:build e2e

package e2e

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestProductionSample_BecomesReadyAndBacksUp(t *testing.T) {
	t.Parallel()
	store, server := newWorld(t), s3Server()
	store.localOnly()
	bucket := store.serve(server)
	store.kubectl("wait", "--for=condition=Ready", "pod/"+server.name, "--timeout=3m")

	w := newWorld(t)
	c := w.applyProductionSample(*bucket.S3.Endpoint)
	identity, err := age.GenerateX25519Identity()
	w.must(err)
	w.secret("s3", server.credentials)
	w.secret("backup-key", map[string]string{"identity": identity.String()})
	w.kubectl("wait", "--for=condition=Ready", "--timeout=5m",
		"etcdclusters.quorate.dev/production", "etcdarchive/production", "etcduser/checkout")

	zones := map[string]bool{}
	for _, member := range c.ready().Status.Members {
		var node corev1.Node
		w.must(w.Client.Get(w.ctx, client.ObjectKey{Name: c.pod(member.Name).Spec.NodeName}, &node))
		zones[node.Labels[corev1.LabelTopologyZone]] = true
	}
	if len(zones) != 3 {
		t.Errorf("the members are in the zones %v, want three", zones)
	}
	c.fill()
	w.runRestoreTest("production")
	err = w.Client.Delete(w.ctx, c.get(), client.DryRunAll)
	if err == nil || !strings.Contains(err.Error(), "deletionProtection") {
		t.Errorf("deleting the cluster returned %v, want a refusal that names deletionProtection", err)
	}
}

// applyProductionSample applies the sample with only the changes that the local Kubernetes needs.
func (w *world) applyProductionSample(endpoint string) *cluster {
	w.t.Helper()
	content, err := os.ReadFile(filepath.Join(w.Root, "config", "samples", "etcdcluster_production.yaml"))
	w.must(err)
	manifest := string(content)
	for old, local := range map[string]string{
		"shop":                 w.namespace,
		"fast-ssd":             "standard",
		"region: eu-central-1": "region: us-east-1\n      endpoint: " + endpoint,
		`cpu: "2"`:             "cpu: 100m", // a node may have only two cores, which all tests share
	} {
		if !strings.Contains(manifest, old) {
			w.t.Fatalf("the sample no longer contains %q", old)
		}
		manifest = strings.ReplaceAll(manifest, old, local)
	}
	file := filepath.Join(w.t.TempDir(), "production.yaml")
	w.must(os.WriteFile(file, []byte(manifest), 0o600))
	w.t.Cleanup(func() {
		class := &schedulingv1.PriorityClass{ObjectMeta: metav1.ObjectMeta{Name: "quorate-members"}}
		w.must(client.IgnoreNotFound(w.Client.Delete(context.Background(), class)))
	})
	w.kubectl("apply", "--server-side", "-f", file)
	c := &cluster{world: w, key: types.NamespacedName{Namespace: w.namespace, Name: "production"}}
	c.members = w.Members(c.key)
	w.t.Cleanup(c.members.Close)
	return c
}

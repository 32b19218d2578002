//go:build e2e

package e2e

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

// Kubernetes deletes a copy that names the EtcdCluster as its owner, because there is none in the other namespace.
func TestTLS_ClientSecretCopyInOtherNamespaceStays(t *testing.T) {
	t.Parallel()
	c, shop := newWorld(t).create("demo", spec(1)), newWorld(t)
	c.ready()
	written := c.kubectl("patch", "secret", "demo-client-tls", "--type=json", "--dry-run=client", "-o", "yaml", "-p",
		`[{"op": "replace", "path": "/metadata", "value": {"name": "demo-client-tls", "namespace": "`+shop.namespace+`"}}]`)
	kept, dropped := &corev1.Secret{}, &corev1.Secret{}
	c.must(yaml.Unmarshal([]byte(written), kept))
	c.must(shop.Client.Create(shop.ctx, kept))

	// This copy is created second, so once it is deleted, Kubernetes has had as much time for the first.
	original := c.secret("demo-client-tls")
	dropped.ObjectMeta = metav1.ObjectMeta{
		Namespace: shop.namespace, Name: "with-owner", OwnerReferences: original.OwnerReferences,
	}
	dropped.Data = original.Data
	c.must(shop.Client.Create(shop.ctx, dropped))
	shop.eventually("waiting until Kubernetes has deleted the copy with an owner", settle, func(ctx context.Context) string {
		if err := shop.Client.Get(ctx, client.ObjectKeyFromObject(dropped), dropped); !apierrors.IsNotFound(err) {
			return "it is still there"
		}
		return ""
	})
	if err := shop.Client.Get(shop.ctx, client.ObjectKeyFromObject(kept), kept); err != nil {
		t.Errorf("the copy that was made as documented: %v", err)
	}
	if len(kept.Data) != 3 || kept.Type != original.Type {
		t.Errorf("the copy is of type %s and has %d keys, want those of the original", kept.Type, len(kept.Data))
	}
}

package integration

import (
	"context"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

func installPolicies(t *testing.T) {
	t.Helper()
	for _, object := range manifests(t, "crd/policy") {
		err := client.WithFieldValidation(server.Client, "Strict").Create(t.Context(), object)
		if client.IgnoreAlreadyExists(err) != nil {
			t.Fatal(err)
		}
	}
}

func TestDeletionProtection(t *testing.T) {
	installPolicies(t)
	namespace := newNamespace(t)
	protected := createCluster(t, namespace, "demo", `{deletionProtection: true}`)
	var err error
	eventually(t, "the policy is in effect", func(ctx context.Context) bool {
		err = server.Client.Delete(ctx, protected, client.DryRunAll)
		return err != nil
	})
	const off = `{"spec":{"deletionProtection":false}}`
	command := "kubectl -n " + namespace + " patch etcdclusters.quorate.dev demo --type=merge -p '" + off + "'"
	if !apierrors.IsForbidden(err) || !strings.HasSuffix(err.Error(), command) {
		t.Errorf("got %v, want Forbidden with the command %s", err, command)
	}
	deleteAll := func(ctx context.Context) error {
		return server.Client.DeleteAllOf(ctx, &v1alpha1.EtcdCluster{}, client.InNamespace(namespace))
	}
	if err := deleteAll(t.Context()); !apierrors.IsForbidden(err) {
		t.Errorf("deleting all clusters: got %v, want Forbidden", err)
	}

	plain, released := createCluster(t, namespace, "plain", `{}`), createCluster(t, namespace, "released", `{deletionProtection: true}`)
	if err := server.Client.Patch(t.Context(), released, client.RawPatch(types.MergePatchType, []byte(off))); err != nil {
		t.Fatal(err)
	}
	for _, object := range []client.Object{plain, released, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}} {
		if err := server.Client.Delete(t.Context(), object); err != nil {
			t.Errorf("delete %s: %v", object.GetName(), err)
		}
	}
	eventually(t, "a terminating namespace can be emptied", func(ctx context.Context) bool { return deleteAll(ctx) == nil })
	absent(t, protected)
}

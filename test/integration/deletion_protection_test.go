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
	for _, object := range []client.Object{plain, released} {
		if err := server.Client.Delete(t.Context(), object); err != nil {
			t.Errorf("delete %s: %v", object.GetName(), err)
		}
	}
}

func TestDeletionAfterRetain(t *testing.T) {
	installPolicies(t)
	namespace := newNamespace(t)
	patch := func(c client.Object, text string) {
		t.Helper()
		if err := server.Client.Patch(t.Context(), c, client.RawPatch(types.MergePatchType, []byte(text))); err != nil {
			t.Fatal(err)
		}
	}
	record := func(c client.Object, policy string) {
		t.Helper()
		text := []byte(`{"status":{"reclaimPolicy":` + policy + `}}`)
		if err := server.Client.Status().Patch(t.Context(), c, client.RawPatch(types.MergePatchType, text)); err != nil {
			t.Fatal(err)
		}
	}
	c := createCluster(t, namespace, "demo", `{storage: {reclaimPolicy: Retain}}`)
	record(c, `"Delete"`)
	eventually(t, "the policy is in effect", func(ctx context.Context) bool {
		return server.Client.Delete(ctx, c, client.DryRunAll) != nil
	})
	for _, row := range []struct {
		name, spec, status string
		cascade            metav1.DeletionPropagation
		refused            bool
	}{
		{"the operator has not seen the edit", `"Retain"`, `"Delete"`, metav1.DeletePropagationBackground, true},
		{"the field was removed, which means Retain", `null`, `"Delete"`, metav1.DeletePropagationForeground, true},
		{"orphaning keeps the PVCs", `"Retain"`, `"Delete"`, metav1.DeletePropagationOrphan, false},
		{"the edit was reverted", `"Delete"`, `"Delete"`, metav1.DeletePropagationBackground, false},
		{"the PVCs are released, or the operator is older", `"Retain"`, `null`, metav1.DeletePropagationBackground, false},
	} {
		patch(c, `{"spec":{"storage":{"reclaimPolicy":`+row.spec+`}}}`)
		record(c, row.status)
		err := server.Client.Delete(t.Context(), c, client.DryRunAll, client.PropagationPolicy(row.cascade))
		if refused := apierrors.IsForbidden(err) && strings.Contains(err.Error(), "Retry"); refused != row.refused || (err != nil) != refused {
			t.Errorf("%s: got %v, want a refusal: %t", row.name, err, row.refused)
		}
	}

	record(c, `"Delete"`)
	deleteAll := func(ctx context.Context) error {
		return server.Client.DeleteAllOf(ctx, &v1alpha1.EtcdCluster{}, client.InNamespace(namespace))
	}
	if err := deleteAll(t.Context()); !apierrors.IsForbidden(err) {
		t.Errorf("deleting all clusters: got %v, want Forbidden", err)
	}
	if err := server.Client.Delete(t.Context(), &corev1.Namespace{Name: namespace}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "a terminating namespace can be emptied", func(ctx context.Context) bool { return deleteAll(ctx) == nil })
	absent(t, c)
}

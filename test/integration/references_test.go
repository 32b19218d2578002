package integration

import (
	"context"
	"fmt"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilversion "k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestReferences_InvalidNameIsRefused(t *testing.T) {
	namespace := newNamespace(t)
	for _, tc := range []struct{ kind, spec, advice string }{
		{"EtcdUser", `{clusterName: %q, allRights: true}`, "put its namespace in clusterNamespace"},
		{"EtcdUser", `{clusterName: demo, clusterNamespace: %q, allRights: true}`, "the name of a namespace"},
		{"EtcdArchive", `{clusterName: %q, destination: {volume: {claimName: a}}}`, "the name of an EtcdCluster"},
		{"EtcdArchive", `{clusterName: demo, destination: {volume: {claimName: %q}}}`, "the name of a PVC"},
		{"EtcdArchive", `{clusterName: demo, destination: {s3: {bucket: abc, credentialsSecret: {name: %q}}}}`, "the name of a Secret"},
		{"EtcdBackup", `{archiveName: %q}`, "the name of an EtcdArchive"},
		{"EtcdCluster", `{restore: {from: {archiveName: %q}}}`, "use from.archive"},
		{"EtcdCluster", `{restore: {from: {archiveName: demo}, to: {backupName: %q}}}`, "the name of an EtcdBackup"},
		{"EtcdCluster", `{storage: {storageClassName: %q}}`, "the name of a StorageClass"},
		{"EtcdCluster", `{storage: {volumeAttributesClassName: %q}}`, "the name of a VolumeAttributesClass"},
		{"EtcdCluster", `{tls: {mode: Secrets, secrets: {peer: a, server: %q, client: c}}}`, "the name of a Secret"},
	} {
		for name, want := range map[string]string{"demo-1": "", "Demo": tc.advice, "storage/demo": tc.advice, "demo ": tc.advice} {
			spec := fmt.Sprintf(tc.spec, name)
			refusedWith(t, spec, server.Client.Create(t.Context(), objectOfKind(t, namespace, tc.kind, spec), client.DryRunAll), want)
		}
	}
}

func TestReferences_StoredInvalidNameStaysEditable(t *testing.T) {
	const group, spec = "references.quorate.dev", `{clusterName: demo-client.storage.svc, allRights: true}`
	var strict *unstructured.Unstructured
	for _, crd := range manifests(t, "crd/bases") {
		if crd.GetName() == "etcdusers.quorate.dev" {
			strict = crd
		}
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	strict.SetName("etcdusers." + group)
	must(unstructured.SetNestedField(strict.Object, group, "spec", "group"))
	relaxed := strict.DeepCopy()
	versions, _, _ := unstructured.NestedFieldNoCopy(relaxed.Object, "spec", "versions")
	list, _ := versions.([]any)
	version, _ := list[0].(map[string]any)
	unstructured.RemoveNestedField(version, "schema", "openAPIV3Schema", "properties", "spec", "properties", "clusterName",
		"x-kubernetes-validations")
	must(server.Client.Create(t.Context(), relaxed))

	stored := objectOfKind(t, newNamespace(t), "EtcdUser", spec)
	stored.SetAPIVersion(group + "/v1alpha1")
	fresh := stored.DeepCopy()
	fresh.SetName("fresh")
	eventually(t, "the earlier CRD accepts the name", func(ctx context.Context) bool { return server.Client.Create(ctx, stored) == nil })
	must(server.Client.Patch(t.Context(), strict, client.Merge))
	eventually(t, "the current CRD refuses the name", func(ctx context.Context) bool {
		return apierrors.IsInvalid(server.Client.Create(ctx, fresh.DeepCopy(), client.DryRunAll))
	})

	must(unstructured.SetNestedField(stored.Object, "RSA", "spec", "certificate", "algorithm"))
	must(server.Client.Update(t.Context(), stored))
	must(unstructured.SetNestedField(stored.Object, int64(2), "status", "observedGeneration"))
	// Before 1.33, a status update validates the unchanged spec too (kubernetes/kubernetes#129503).
	if err := server.Client.Status().Update(t.Context(), stored); serverMinor(t) >= 33 || !apierrors.IsInvalid(err) {
		must(err)
	}
}

func serverMinor(t *testing.T) uint {
	t.Helper()
	info, err := discovery.NewDiscoveryClientForConfigOrDie(server.Config).ServerVersion()
	if err != nil {
		t.Fatal(err)
	}
	return utilversion.MustParseGeneric(info.GitVersion).Minor()
}

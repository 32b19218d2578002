package integration

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/test/scope"
)

// Revisions below and above all that are shipped.
const olderRevision, newerRevision = 0, 100000

// revisedCRD returns a shipped CRD with another schema revision, and without some fields of its spec.
func revisedCRD(t *testing.T, plural string, revision int, without ...string) *unstructured.Unstructured {
	t.Helper()
	crd := tree(t, "config/crd/bases/quorate.dev_"+plural+".yaml")
	versions, _ := at(crd, "spec.versions").([]any)
	version, _ := versions[0].(map[string]any)
	schema, _ := at(version, "schema.openAPIV3Schema").(map[string]any)
	schema["title"] = fmt.Sprint("schema revision ", revision)
	for _, field := range without {
		unstructured.RemoveNestedField(schema, "properties", "spec", "properties", field)
	}
	return &unstructured.Unstructured{Object: crd}
}

// applyAs does what kubectl apply --server-side --force-conflicts does.
func (s *APIServer) applyAs(ctx context.Context, manager string, object *unstructured.Unstructured, options ...client.ApplyOption) error {
	return s.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(object.DeepCopy()),
		append(options, client.FieldOwner(manager), client.ForceOwnership)...)
}

func (s *APIServer) awaitRefusal(t *testing.T, crd *unstructured.Unstructured, want string) {
	t.Helper()
	eventually(t, "the policy refuses a CRD with: "+want, func(ctx context.Context) bool {
		err := s.applyAs(ctx, "installer", crd, client.DryRunAll)
		return apierrors.IsForbidden(err) && strings.Contains(err.Error(), want)
	})
}

// ownServer starts an API server for a test that replaces the CRDs.
func ownServer(t *testing.T) *APIServer {
	t.Helper()
	own, err := StartAPIServer()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = own.Stop() })
	return own
}

// releasedCRDs returns the four CRDs of commit da876629, and its rollback policy with the binding.
func releasedCRDs(t *testing.T) (crds, policy []*unstructured.Unstructured) {
	t.Helper()
	const file = "test/integration/testdata/crds-da876629.yaml.gz"
	text, err := run(t, "gzip", "-dc", file)
	if err != nil {
		t.Fatal(err)
	}
	objects := objectsIn(t, file, text)
	return objects[:4], objects[4:]
}

func TestCRDRollback_UpgradeFromReleasedPolicy(t *testing.T) {
	own := ownServer(t)
	apply := func(what, manager, refusal string, objects ...*unstructured.Unstructured) {
		t.Helper()
		for _, object := range objects {
			refusedWith(t, what+": "+object.GetName(), own.applyAs(t.Context(), manager, object), refusal)
		}
	}
	released, releasedPolicy := releasedCRDs(t)
	future := revisedCRD(t, "etcdclusters", newerRevision, "deletionProtection")
	apply("the release", "installer", "", slices.Concat(released, releasedPolicy)...)
	own.awaitRefusal(t, future, "would delete deletionProtection")

	apply("the upgrade", "installer", "", slices.Concat(manifests(t, "crd/bases"), manifests(t, "crd/policy"))...)
	own.awaitRefusal(t, released[0], "its schema revision is 0, not ")
	apply("the same revision", "installer", "", manifests(t, "crd/bases")...)
	apply("a rollback", "installer", "crds.enabled=false", released...)
	apply("a rollback with another tool", "other", "crds.enabled=false", released...)

	apply("an upgrade that removes a field", "installer", "", future)
	apply("a lower revision that sorts higher as text", "installer",
		"its schema revision is 99, not 100000. It could delete fields from every EtcdCluster", revisedCRD(t, "etcdclusters", 99))

	if err := own.Client.Delete(t.Context(), releasedPolicy[1]); err != nil {
		t.Fatal(err)
	}
	eventually(t, "a rollback is accepted without the binding", func(ctx context.Context) bool {
		return own.applyAs(ctx, "installer", released[0]) == nil
	})
}

// olderChart is the operator's chart as it was before some fields, a value and the rollback policy existed.
func olderChart(t *testing.T, fields ...string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "quorate")
	if _, err := run(t, "cp", "-RL", chart, dir); err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"rollback_policy.yaml", "rollback_binding.yaml"} {
		if err := os.Remove(filepath.Join(dir, "files", "policy", file)); err != nil {
			t.Fatal(err)
		}
	}
	content, err := yaml.Marshal(revisedCRD(t, "etcdclusters", olderRevision, fields...).Object)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(dir, "files", "crds", "quorate.dev_etcdclusters.yaml"), string(content))
	if _, err := run(t, "sed", "-i", "/defaultPeerAddresses/d", dir+"/values.yaml", dir+"/values.schema.json"); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestCRDRollback_HelmKeepsEveryField(t *testing.T) {
	if scope.Choose(true, false) {
		t.Skip("make test-full runs it")
	}
	own := ownServer(t)
	kubeconfig := writeFile(t, filepath.Join(t.TempDir(), "kubeconfig"), string(own.environment.KubeConfig))
	release := func(want string, args ...string) {
		t.Helper()
		args = append(args, "--kubeconfig="+kubeconfig, "--namespace=default", "--force-conflicts")
		output, err := exec.CommandContext(t.Context(), os.Getenv("QUORATE_HELM"), args...).CombinedOutput()
		if (err == nil) != (want == "") || !strings.Contains(string(output), want) {
			t.Fatalf("helm %s: %v, want the error %q:\n%s", args[0], err, want, output)
		}
	}
	older := olderChart(t, "deletionProtection")
	release("", "install", "quorate", older, "--take-ownership")
	release("", "upgrade", "quorate", packaged(t))
	cluster := etcdCluster(t, "default", "demo", `{deletionProtection: true}`)
	eventually(t, "the new field is known", func(ctx context.Context) bool {
		return client.WithFieldValidation(own.Client, "Strict").Create(ctx, cluster) == nil
	})
	const refusal = "could delete fields from every EtcdCluster"
	own.awaitRefusal(t, revisedCRD(t, "etcdclusters", olderRevision), refusal)
	release(refusal, "rollback", "quorate", "1")
	release("", "upgrade", "quorate", older, "--reset-then-reuse-values", "--set=crds.enabled=false") // as the refusal says
	release(refusal, "rollback", "quorate", "1")                                                      // the policy has outlived its release
	release("", "upgrade", "quorate", packaged(t), "--set=crds.enabled=true")
	now := cluster.DeepCopy()
	if err := own.Client.Get(t.Context(), client.ObjectKeyFromObject(cluster), now); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(cluster.Object["spec"], now.Object["spec"]); diff != "" {
		t.Errorf("the spec has changed (-before +after):\n%s", diff)
	}
}

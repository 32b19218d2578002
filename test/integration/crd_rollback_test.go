package integration

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/test/scope"
)

// installedCRD returns a CRD without some fields of its spec. A path names the items of a list as [].
func (s *APIServer) installedCRD(t *testing.T, plural string, without ...string) *unstructured.Unstructured {
	t.Helper()
	crd := &unstructured.Unstructured{}
	crd.SetAPIVersion("apiextensions.k8s.io/v1")
	crd.SetKind("CustomResourceDefinition")
	if err := s.Client.Get(t.Context(), client.ObjectKey{Name: plural + ".quorate.dev"}, crd); err != nil {
		t.Fatal(err)
	}
	dropFields(crd.Object, without...)
	return crd
}

func dropFields(crd map[string]any, paths ...string) {
	versions, _ := at(crd, "spec.versions").([]any)
	version, _ := versions[0].(map[string]any)
	for _, path := range paths {
		path = strings.NewReplacer("[]", ".items", ".", ".properties.").Replace("schema_openAPIV3Schema.spec." + path)
		unstructured.RemoveNestedField(version, strings.Split(strings.Replace(path, "_", ".", 1), ".")...)
	}
}

func (s *APIServer) awaitRollbackPolicy(t *testing.T) {
	t.Helper()
	eventually(t, "the policy is in effect", func(ctx context.Context) bool {
		return apierrors.IsForbidden(s.Client.Update(ctx, s.installedCRD(t, "etcdarchives", "interval"), client.DryRunAll))
	})
}

func TestCRDRollback_RefusedOnlyIfFieldsAreLost(t *testing.T) {
	installPolicies(t)
	server.awaitRollbackPolicy(t)
	lost := []string{"deletionProtection", "image.pullPolicy", "restore.from.archive.destination.s3.caSecret"}
	err := server.Client.Update(t.Context(), server.installedCRD(t, "etcdclusters", lost...), client.DryRunAll)
	for _, want := range append(lost, "from every EtcdCluster", "crds.enabled=false") {
		refusedWith(t, "an older CRD", err, want)
	}
	err = server.Client.Update(t.Context(), server.installedCRD(t, "etcdusers", "secrets[].labels"), client.DryRunAll)
	refusedWith(t, "a CRD without a field in a list", err, "would delete secrets.labels, from every EtcdUser")
	refusedWith(t, "the same fields", server.Client.Update(t.Context(), server.installedCRD(t, "etcdclusters"), client.DryRunAll), "")
}

// olderChart is the operator's chart as it was before some fields and the rollback policy existed.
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
	crd := tree(t, "config/crd/bases/quorate.dev_etcdclusters.yaml")
	dropFields(crd, fields...)
	content, err := yaml.Marshal(crd)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(dir, "files", "crds", "quorate.dev_etcdclusters.yaml"), string(content))
	return dir
}

// It has an API server of its own, because it replaces the CRDs.
func TestCRDRollback_HelmKeepsEveryField(t *testing.T) {
	if scope.Choose(true, false) {
		t.Skip("make test-full runs it")
	}
	own, err := StartAPIServer()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = own.Stop() })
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
	own.awaitRollbackPolicy(t)
	const refusal = "would delete deletionProtection, from every EtcdCluster"
	release(refusal, "rollback", "quorate", "1")
	release("", "upgrade", "quorate", older, "--reuse-values", "--set=crds.enabled=false") // as the refusal says
	release(refusal, "rollback", "quorate", "1")                                           // the policy has outlived its release
	release("", "upgrade", "quorate", packaged(t), "--set=crds.enabled=true")
	now := cluster.DeepCopy()
	if err := own.Client.Get(t.Context(), client.ObjectKeyFromObject(cluster), now); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(cluster.Object["spec"], now.Object["spec"]); diff != "" {
		t.Errorf("the spec has changed (-before +after):\n%s", diff)
	}
}

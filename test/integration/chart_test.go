package integration

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// These tests render charts/quorate with the real Helm, which make test-all builds and names in QUORATE_HELM.

const (
	chart              = "charts/quorate"
	operatorNamespace  = "quorate-system"
	operatorDeployment = "Deployment " + operatorNamespace + "/quorate-controller-manager"
	// maxChart (bytes) leaves room in the 1 MiB Secret in which Helm stores the chart and its output.
	maxChart = 500_000
)

// run runs a command in the checkout's top directory and returns its standard output.
func run(t *testing.T, program string, args ...string) (string, error) {
	t.Helper()
	root, err := checkoutRoot()
	if err != nil {
		t.Fatal(err)
	}
	command := exec.CommandContext(t.Context(), program, args...)
	var stdout, stderr bytes.Buffer
	command.Dir, command.Stdout, command.Stderr = root, &stdout, &stderr
	command.Env = append(os.Environ(), "HELM_CACHE_HOME="+t.TempDir(), "HELM_CONFIG_HOME="+t.TempDir())
	if err = command.Run(); err != nil {
		err = fmt.Errorf("%w\n%s", err, &stderr)
		t.Logf("%s %s: %v", program, strings.Join(args, " "), err)
	}
	return stdout.String(), err
}

func helm(t *testing.T, args ...string) (string, error) {
	t.Helper()
	program := os.Getenv("QUORATE_HELM")
	if program == "" {
		t.Fatal("QUORATE_HELM is not set: run make test-all")
	}
	return run(t, program, args...)
}

// render is what "helm install quorate" applies.
func render(t *testing.T, chart, namespace string, args ...string) string {
	t.Helper()
	text, err := helm(t, append([]string{"template", "quorate", chart, "--namespace=" + namespace}, args...)...)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// packaged is the chart as users get it.
func packaged(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if _, err := helm(t, "package", chart, "--destination="+dir); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "quorate-0.0.0.tgz")
}

// byName indexes objects, and reports duplicates, since kubectl would apply both.
func byName(t *testing.T, origin, text string) map[string]any {
	t.Helper()
	named := map[string]any{}
	for _, object := range objectsIn(t, origin, text) {
		name := object.GetKind() + " " + object.GetNamespace() + "/" + object.GetName()
		if named[name] != nil {
			t.Errorf("%s has %s twice", origin, name)
		}
		named[name] = object.Object
	}
	return named
}

func TestChart_MatchesMakeDeploy(t *testing.T) {
	chart := packaged(t)
	for name, namespaces := range map[string][]string{"everywhere": {}, "in some namespaces": {"shop", "stock"}} {
		t.Run(name, func(t *testing.T) {
			dir := "bin/" + strings.ReplaceAll(name, " ", "-") // two directories below the top, as make wants it
			text, err := run(t, "make", "--silent", "--no-print-directory", "manifests", "DEPLOY_DIR="+dir,
				"IMG=quorate.dev/quorate:dev", "NAMESPACES="+strings.Join(namespaces, ","))
			if err != nil {
				t.Fatal(err)
			}
			want := byName(t, "make manifests", text)
			delete(want, "Namespace /"+operatorNamespace) // helm install --create-namespace makes it
			deployment, _ := want[operatorDeployment].(map[string]any)
			unstructured.RemoveNestedField(deployment, "spec", "template", "metadata", "annotations", "quorate.dev/image-digest")
			list, err := json.Marshal(namespaces)
			if err != nil {
				t.Fatal(err)
			}
			got := byName(t, chart, render(t, chart, operatorNamespace, "--set-json=namespaces="+string(list)))
			for name, object := range got {
				if !strings.HasPrefix(name, "CustomResourceDefinition ") && !strings.HasPrefix(name, "ValidatingAdmissionPolicy") {
					takeReleaseLabels(t, name, object, "metadata", "labels")
				}
			}
			takeReleaseLabels(t, "the Pod", got[operatorDeployment], "spec", "template", "metadata", "labels")
			if diff := cmp.Diff(want, got); diff != "" || len(got) < 10 {
				t.Errorf("%d objects of the chart differ from those of make deploy (-make +chart):\n%s", len(got), diff)
			}
		})
	}
}

// takeReleaseLabels checks and removes the labels that identify the objects of a Helm release.
func takeReleaseLabels(t *testing.T, name string, object any, path ...string) {
	t.Helper()
	content, _ := object.(map[string]any)
	for key, want := range map[string]string{
		"app.kubernetes.io/instance": "quorate", "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/version": "dev",
		"helm.sh/chart": "quorate-0.0.0",
	} {
		field := append(slices.Clone(path), key)
		if got, _, err := unstructured.NestedString(content, field...); err != nil || got != want {
			t.Errorf("%s has the label %s=%q (%v), want %q", name, key, got, err, want)
		}
		unstructured.RemoveNestedField(content, field...)
	}
}

func TestChart_NamesLabelsAndAnnotations(t *testing.T) {
	text := render(t, chart, operatorNamespace, "--set-json", `fullnameOverride="etcd"`,
		"--set-json", `serviceAccount={"annotations": {"role": "a"}}`,
		"--set-json", `deploymentAnnotations={"note": "b"}`,
		"--set-json", `deploymentLabels={"team": "c"}`,
		"--set-json", `podLabels={"app.kubernetes.io/name": "taken", "app.kubernetes.io/instance": "mine"}`)
	if strings.Contains(text, "name: quorate-") {
		t.Error("some names still begin with quorate-")
	}
	objects := byName(t, chart, text)
	for _, tc := range []struct {
		object, want string
		path         []string
	}{
		{"ServiceAccount", "a", []string{"metadata", "annotations", "role"}},
		{"Deployment", "b", []string{"metadata", "annotations", "note"}},
		{"Deployment", "c", []string{"metadata", "labels", "team"}},
		{"Deployment", "etcd-controller-manager", []string{"spec", "template", "spec", "serviceAccountName"}},
		{"Deployment", "mine", []string{"spec", "template", "metadata", "labels", "app.kubernetes.io/instance"}},
		// Members admit the operator by this label, and the selector of a Deployment never changes.
		{"Deployment", "quorate", []string{"spec", "template", "metadata", "labels", "app.kubernetes.io/name"}},
		{"Deployment", "quorate", []string{"spec", "selector", "matchLabels", "app.kubernetes.io/name"}},
	} {
		object, _ := objects[tc.object+" "+operatorNamespace+"/etcd-controller-manager"].(map[string]any)
		if got, _, err := unstructured.NestedString(object, tc.path...); err != nil || got != tc.want {
			t.Errorf("%s: %s is %q (%v), want %q", tc.object, strings.Join(tc.path, "."), got, err, tc.want)
		}
	}
	subject := map[string]any{"kind": "ServiceAccount", "name": "etcd-controller-manager", "namespace": operatorNamespace}
	binding, _ := objects["ClusterRoleBinding /etcd-manager"].(map[string]any)
	if diff := cmp.Diff([]any{subject}, binding["subjects"]); diff != "" {
		t.Errorf("subjects of the operator's ClusterRoleBinding (-want +got):\n%s", diff)
	}
}

func TestChart_SizeLimits(t *testing.T) {
	info, err := os.Stat(packaged(t))
	if err != nil {
		t.Fatal(err)
	}
	if info.Size() > maxChart {
		t.Errorf("the chart has %d bytes, want at most %d", info.Size(), maxChart)
	}
	for _, crd := range manifests(t, "crd/bases") {
		content, err := json.Marshal(crd)
		if err != nil {
			t.Fatal(err)
		}
		// kubectl apply records the whole object in an annotation of it.
		size := len(content)
		for key, value := range crd.GetAnnotations() {
			size += len(key) + len(value)
		}
		if size > validation.TotalAnnotationSizeLimitB {
			t.Errorf("%s has %d bytes: kubectl apply without --server-side takes at most %d", crd.GetName(), size,
				validation.TotalAnnotationSizeLimitB)
		}
	}
}

func TestChart_KubernetesVersions(t *testing.T) {
	for version, want := range map[string]bool{
		"v1.30.14": false, "v1.30.14-eks-2d5f260": false, "v1.31.0": true, "v1.31.0-eks-2d5f260": true,
		"v1.31.4-gke.1183000": true, "v1.31.4+k3s1": true, "v1.37.3": true,
	} {
		if _, err := helm(t, "template", "quorate", chart, "--kube-version="+version); (err == nil) != want {
			t.Errorf("Kubernetes %s: got error %v, want it accepted: %t", version, err, want)
		}
	}
}

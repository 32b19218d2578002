package integration

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

// tree reads a YAML file below the checkout's top directory.
func tree(t *testing.T, file string) map[string]any {
	t.Helper()
	root, err := checkoutRoot()
	if err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(filepath.Join(root, file))
	if err != nil {
		t.Fatal(err)
	}
	var parsed map[string]any
	if err := yaml.Unmarshal(content, &parsed); err != nil {
		t.Fatalf("parse %s: %v", file, err)
	}
	return parsed
}

// leaves returns the values that a user can set, by path.
func leaves(path string, value any) map[string]any {
	children, isMap := value.(map[string]any)
	if !isMap || len(children) == 0 {
		return map[string]any{path: value}
	}
	all := map[string]any{}
	for name, child := range children {
		maps.Copy(all, leaves(strings.TrimPrefix(path+"."+name, "."), child))
	}
	return all
}

// schemaPaths are the values that the schema names.
func schemaPaths(path string, schema map[string]any) []string {
	properties, _ := schema["properties"].(map[string]any)
	if len(properties) == 0 {
		return []string{path}
	}
	var all []string
	for name, property := range properties {
		child, _ := property.(map[string]any)
		all = append(all, schemaPaths(strings.TrimPrefix(path+"."+name, "."), child)...)
	}
	return all
}

// at returns the value at the path, or nil.
func at(values map[string]any, path string) any {
	var value any = values
	for name := range strings.SplitSeq(path, ".") {
		children, _ := value.(map[string]any)
		value = children[name]
	}
	return value
}

// scalars are the texts in a value, keys of maps included.
func scalars(value any) []string {
	switch v := value.(type) {
	case map[string]any:
		var all []string
		for key, child := range v {
			all = append(append(all, key), scalars(child)...)
		}
		return all
	case []any:
		var all []string
		for _, child := range v {
			all = append(all, scalars(child)...)
		}
		return all
	default:
		return []string{fmt.Sprint(v)}
	}
}

func TestChartValues_CoverSchema(t *testing.T) {
	values := tree(t, chart+"/values.yaml")
	ofHelm := []string{"enabled", "global"} // for charts that depend on this one
	for _, path := range schemaPaths("", tree(t, chart+"/values.schema.json")) {
		if at(values, path) == nil && !slices.Contains(ofHelm, path) {
			t.Errorf("the schema has %s, values.yaml does not", path)
		}
	}
}

// Helm itself refuses values that the schema does not have, also those of values.yaml.
func TestChartValues_AllAreRendered(t *testing.T) {
	const file = "test/integration/testdata/chart_values.yaml"
	namespace, watched := newNamespace(t), newNamespace(t)
	byDefault := render(t, chart, namespace, "--set=crds.enabled=false")
	text := render(t, chart, namespace, "--values="+file, "--set=namespaces={"+watched+"}")
	set := tree(t, file)
	for path := range leaves("", tree(t, chart+"/values.yaml")) {
		if strings.HasPrefix(path, "crds.") || strings.HasSuffix(path, ".enabled") || path == "namespaces" ||
			path == "monitoring.operator.tokenSecret.create" ||
			path == "nameOverride" { // fullnameOverride wins over it
			continue // shown by the other tests
		}
		value := at(set, path)
		if value == nil {
			t.Errorf("%s has no value for %s", file, path)
			continue
		}
		changes := false
		for _, word := range scalars(value) {
			changes = changes || !strings.Contains(byDefault, word)
			if !strings.Contains(text, word) {
				t.Errorf("%s: %q is missing from the rendered manifests", path, word)
			}
		}
		if !changes {
			t.Errorf("%s: the default output already has all of %v, so the test proves nothing", path, value)
		}
	}
	strict := client.WithFieldValidation(server.Client, "Strict")
	for _, object := range objectsIn(t, chart, text) {
		if object.GroupVersionKind().Group == "monitoring.coreos.com" {
			continue // the server does not have the Prometheus operator's CRDs
		}
		if err := strict.Create(t.Context(), object, client.DryRunAll); err != nil {
			t.Errorf("%s %s is refused: %v", object.GetKind(), object.GetName(), err)
		}
	}
}

func TestChart_Monitoring(t *testing.T) {
	wanted := map[string]string{
		"ServiceMonitor quorate-operator":       "monitoring.operator.enabled=true",
		"PodMonitor quorate-members":            "monitoring.members.enabled=true",
		"PrometheusRule quorate":                "monitoring.alerts.enabled=true",
		"ConfigMap quorate-cluster-dashboard":   "monitoring.dashboards.enabled=true",
		"ConfigMap quorate-clusters-dashboard":  "monitoring.dashboards.enabled=true",
		"ClusterRoleBinding quorate-prometheus": "monitoring.prometheus.serviceAccount=prometheus-k8s",
	}
	specs := map[string]any{}
	for _, object := range manifests(t, "prometheus") {
		specs[object.GetKind()+" "+object.GetName()] = object.Object["spec"]
	}
	args := []string{"--set=crds.enabled=false"}
	for _, value := range wanted {
		args = append(args, "--set="+value)
	}
	for _, object := range objectsIn(t, chart, render(t, chart, operatorNamespace, args[0])) {
		if name := object.GetKind() + " " + object.GetName(); wanted[name] != "" {
			t.Errorf("%s is there by default", name)
		}
	}
	for _, object := range objectsIn(t, chart, render(t, chart, operatorNamespace, args...)) {
		name := object.GetKind() + " " + object.GetName()
		if wanted[name] == "" {
			continue
		}
		delete(wanted, name)
		if diff := cmp.Diff(specs[name], object.Object["spec"]); diff != "" {
			t.Errorf("%s differs from config/prometheus (-config +chart):\n%s", name, diff)
		}
		delete(specs, name)
	}
	if len(wanted) > 0 || len(specs) > 0 {
		t.Errorf("the chart lacks %v; only config/prometheus has %v", wanted, specs)
	}
}

func TestChart_MonitorTokenFromSecret(t *testing.T) {
	for value, want := range map[string]struct {
		secret string
		parts  []string
	}{
		"name=own": {secret: "own"},
		"create=true": {"etcd-metrics", []string{
			"ServiceAccount etcd-metrics ", "Secret etcd-metrics map[kubernetes.io/service-account.name:etcd-metrics]",
			"ClusterRoleBinding etcd-metrics etcd-metrics-reader [map[kind:ServiceAccount name:etcd-metrics namespace:" + operatorNamespace + "]]",
		}},
	} {
		text := render(t, chart, operatorNamespace,
			"--set=crds.enabled=false,fullnameOverride=etcd,monitoring.operator.enabled=true,monitoring.operator.tokenSecret."+value)
		var credentials string
		var parts []string
		for _, object := range objectsIn(t, chart, text) {
			name := object.GetKind() + " " + object.GetName() + " "
			switch name {
			case "ServiceMonitor etcd-operator ":
				endpoints, _, _ := unstructured.NestedSlice(object.Object, "spec", "endpoints")
				credentials = fmt.Sprint(endpoints[0].(map[string]any)["authorization"])
			case "ServiceAccount etcd-metrics ":
				parts = append(parts, name)
			case "Secret etcd-metrics ":
				parts = append(parts, name+fmt.Sprint(object.GetAnnotations()))
			case "ClusterRoleBinding etcd-metrics ":
				role, _, _ := unstructured.NestedString(object.Object, "roleRef", "name")
				parts = append(parts, name+role+" "+fmt.Sprint(object.Object["subjects"]))
			}
		}
		if credentials != "map[credentials:map[key:token name:"+want.secret+"]]" || strings.Contains(text, "bearerTokenFile") {
			t.Errorf("with %s, the monitor has %s, want only the token of Secret %s", value, credentials, want.secret)
		}
		if diff := cmp.Diff(want.parts, parts); diff != "" {
			t.Errorf("the objects for %s (-want +got):\n%s", value, diff)
		}
	}
}

func TestChart_KeepsCRDsByDefault(t *testing.T) {
	const keep = "helm.sh/resource-policy: keep"
	crds := len(manifests(t, "crd/bases"))
	for value, want := range map[string]struct{ crds, kept int }{
		"crds.enabled=true":  {crds, crds + len(manifests(t, "crd/policy"))},
		"crds.enabled=false": {0, 0},
		"crds.keep=false":    {crds, 0},
	} {
		text := render(t, chart, operatorNamespace, "--set="+value)
		if got := strings.Count(text, "kind: CustomResourceDefinition\n"); got != want.crds {
			t.Errorf("%s renders %d CRDs, want %d", value, got, want.crds)
		}
		if got := strings.Count(text, keep); got != want.kept {
			t.Errorf("%s: Helm keeps %d CRDs, want %d", value, got, want.kept)
		}
	}
}

func TestChartValues_Invalid(t *testing.T) {
	for value, mistake := range map[string]string{
		"resource.limits.memory=1Gi":              "a misspelt name",
		"image.name=registry.example/quorate":     "a name that image does not have",
		"image.repository=registry.example/q:v1":  "a repository with a tag",
		"defaultPeerAddresses=None":               "an unknown value",
		"replicas=two":                            "a string instead of a number",
		"namespaces=shop":                         "a string instead of a list",
		"etcdImage.repository=https://r.example/": "an address",

		"metrics.tls.minVersion=TLS1.3":                                                 "etcd's spelling of a version",
		"metrics.tls.cipherSuites={TLS_AES_128_GCM_SHA256," + rsa128 + "}":              "a suite of TLS 1.3",
		"metrics.tls.cipherSuites={" + ecdsa128 + "}":                                   "no suite for the operator's key",
		"metrics.tls.minVersion=VersionTLS13,metrics.tls.cipherSuites={" + rsa128 + "}": "suites without TLS 1.2",
	} {
		if _, err := helm(t, "template", "quorate", chart, "--set="+value); err == nil {
			t.Errorf("%s is accepted: %s", mistake, value)
		}
	}
}

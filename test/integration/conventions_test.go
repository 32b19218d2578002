package integration

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// smallestSpecs has a valid spec for each kind.
var smallestSpecs = map[string]string{
	"EtcdCluster": `{}`,
	"EtcdArchive": `{clusterName: demo, destination: {volume: {claimName: demo}}}`,
	"EtcdBackup":  `{archiveName: demo}`,
	"EtcdUser":    `{clusterName: demo, allRights: true}`,
}

func objectOfKind(t *testing.T, namespace, kind, spec string) *unstructured.Unstructured {
	t.Helper()
	object := etcdCluster(t, namespace, "demo", spec)
	object.SetKind(kind)
	return object
}

func checkoutFile(t *testing.T, path string) string {
	t.Helper()
	root, err := checkoutRoot()
	if err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(filepath.Join(root, path))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

func TestEveryKindFollowsTheConventions(t *testing.T) {
	namespace := newNamespace(t)
	for _, crd := range manifests(t, "crd/bases") {
		kind, _, _ := unstructured.NestedString(crd.Object, "spec", "names", "kind")
		t.Run(kind, func(t *testing.T) {
			object := objectOfKind(t, namespace, kind, smallestSpecs[kind])
			if err := server.Client.Create(t.Context(), object); err != nil {
				t.Fatal(err)
			}
			// Flux (kstatus) considers an object without a status to be ready.
			if got, _, _ := unstructured.NestedInt64(object.Object, "status", "observedGeneration"); got != -1 {
				t.Errorf("a new object has the status %v, want observedGeneration -1", object.Object["status"])
			}
			definition, err := json.Marshal(crd)
			if err != nil {
				t.Fatal(err)
			}
			metric := "quorate_" + strings.ToLower(strings.TrimPrefix(kind, "Etcd")) + "_condition"
			health := checkoutFile(t, "config/argocd/resource_customizations/quorate.dev/"+kind+"/health.lua")
			for _, has := range []struct{ what, text, part string }{
				{"column for Ready", string(definition), `@.type==\"Ready\"`},
				{"column for ActionRequired", string(definition), `@.type==\"ActionRequired\"`},
				{"status.waits", string(definition), `"waits":`},
				{"protection from Flux's pruning", crd.GetAnnotations()["kustomize.toolkit.fluxcd.io/prune"], "disabled"},
				{"protection from Argo CD's pruning", crd.GetAnnotations()["argocd.argoproj.io/sync-options"], "Prune=false"},
				{"Argo CD check of ActionRequired", health, "ActionRequired"},
				{"Flux health check in the manual", checkoutFile(t, "docs/operate/gitops.md"), "kind: " + kind},
				{"metric", checkoutFile(t, "docs/reference/metrics.md"), "`" + metric + "`"},
				{"alert", checkoutFile(t, "config/prometheus/alerts.yaml"), metric + `{condition="ActionRequired"`},
			} {
				if !strings.Contains(has.text, has.part) {
					t.Errorf("it has no %s: %s is missing", has.what, has.part)
				}
			}
		})
	}
}

// emptyValue is "", [] or false in an optional field of a spec.
type emptyValue struct {
	path    []string
	boolean bool
	// with and without are the smallest specs with and without the field.
	with, without map[string]any
}

// emptyValues lists the optional fields below a schema, except in Kubernetes types. put places a value in a spec.
func emptyValues(path []string, schema map[string]any, put func(any) map[string]any) []emptyValue {
	var list []emptyValue
	properties, _ := schema["properties"].(map[string]any)
	required, _ := schema["required"].([]any)
	for name := range properties {
		field, _ := properties[name].(map[string]any)
		at := append(slices.Clone(path), name)
		with := func(value any) map[string]any {
			object, _ := example(schema).(map[string]any)
			object[name] = value
			return put(object)
		}
		empty := map[any]any{"string": "", nil: "", "array": []any{}, "boolean": false}[field["type"]] // nil: a quantity
		if empty != nil && !slices.Contains(required, any(name)) {
			list = append(list, emptyValue{at, empty == false, with(empty), put(example(schema))})
		}
		if slices.Contains([]string{"affinity", "resources", "securityContext", "tolerations", "topologySpreadConstraints", "clients", "monitoring"}, name) {
			continue
		}
		list = append(list, emptyValues(at, field, with)...)
		if items, is := field["items"].(map[string]any); is {
			list = append(list, emptyValues(at, items, func(value any) map[string]any { return with([]any{value}) })...)
		}
	}
	return list
}

// An empty value must change nothing: neither the API server's answer, valid or not, nor what the operator decodes.
func TestEmptyValue_MeansUnset(t *testing.T) {
	namespace, tried := newNamespace(t), 0
	for _, crd := range manifests(t, "crd/bases") {
		kind, _, _ := unstructured.NestedString(crd.Object, "spec", "names", "kind")
		versions, _, _ := unstructured.NestedSlice(crd.Object, "spec", "versions")
		version, _ := versions[0].(map[string]any)
		schema, _, _ := unstructured.NestedMap(version, "schema", "openAPIV3Schema", "properties", "spec")
		answer := func(spec map[string]any) string {
			object := objectOfKind(t, namespace, kind, `{}`)
			object.Object["spec"] = spec
			if err := server.Client.Create(t.Context(), object, client.DryRunAll); err != nil {
				causes := strings.Split(strings.Trim(strings.SplitN(err.Error(), "is invalid: ", 2)[1], "[]"), ", ")
				return strings.Join(slices.Sorted(slices.Values(causes)), ", ")
			}
			return ""
		}
		for _, e := range emptyValues(nil, schema, func(spec any) map[string]any {
			object, _ := spec.(map[string]any)
			if _, is, _ := unstructured.NestedMap(object, "maintenance", "window"); is {
				_ = unstructured.SetNestedField(object, "1h", "maintenance", "window", "duration")
			}
			return completed(kind, object)
		}) {
			name := strings.Join(e.path, ".")
			// The first defaults to true. The others are alternatives, which TestManifestsAsChartsRenderThem covers.
			if slices.Contains([]string{"certificate.withCommonName", "permissions", "restore.from.archiveName"}, name) {
				continue
			}
			tried++
			if with, without := answer(e.with), answer(e.without); with != without {
				t.Errorf("%s %s: the API server answers %q if it is empty, and %q without it", kind, name, with, without)
			}
			// Decoding keeps booleans and the fields of a destination. Their readers use the zero value as the default.
			if e.boolean || strings.Contains(name, "destination.") {
				continue
			}
			if diff := cmp.Diff(decoded(t, kind, e.without), decoded(t, kind, e.with)); diff != "" {
				t.Errorf("%s %s is decoded differently (-without +empty):\n%s", kind, name, diff)
			}
		}
	}
	if tried < 80 {
		t.Errorf("only %d fields were found", tried)
	}
}

// decoded is the spec as the operator reads it.
func decoded(t *testing.T, kind string, spec map[string]any) any {
	t.Helper()
	typed, err := server.Client.Scheme().New(v1alpha1.GroupVersion.WithKind(kind))
	if err != nil {
		t.Fatal(err)
	}
	into, _ := typed.(client.Object)
	if err := decodes(&unstructured.Unstructured{Object: map[string]any{"spec": spec}}, into); err != nil {
		t.Errorf("%s %v: %v", kind, spec, err)
	}
	return into
}

func TestManifestsAsChartsRenderThem(t *testing.T) {
	namespace := newNamespace(t)
	const file = `snapshot: {path: a.db, destination: {volume: {claimName: a}}}`
	const read, s3 = `permissions: [{prefix: /a/, access: Read}]`, `clusterName: demo, destination: {s3: {bucket: backups`
	for _, tc := range []struct{ kind, plain, rendered string }{
		{"EtcdUser", `{clusterName: demo, ` + read + `}`, `{clusterName: demo, clusterNamespace: "", allRights: false, secrets: [], ` + read + `}`},
		{"EtcdUser", `{clusterName: demo, allRights: true}`, `{clusterName: demo, allRights: true, permissions: []}`},
		{"EtcdArchive", `{` + s3 + `}}}`, `{` + s3 + `, prefix: ""}}, serviceAccountName: "", interval: ""}`},
		{"EtcdCluster", `{storage: {ephemeral: {}}}`, `{version: "", storage: {size: "", storageClassName: "", reclaimPolicy: "", ephemeral: {medium: ""}}}`},
		{"EtcdCluster", `{restore: {from: {` + file + `}}}`, `{restore: {from: {archiveName: "", ` + file + `}, replaces: "", ifEmpty: ""}}`},
		{"EtcdCluster", `{tls: {mode: Disabled}}`, `{tls: {mode: Disabled, extraSANs: [], caRotation: ""}}`},
		{
			"EtcdCluster", `{access: {users: [{namespaces: [a], allRights: true}, {namespaces: [b], prefixes: [/b/]}]}}`,
			`{access: {users: [{namespaces: [a], allRights: true, prefixes: []}, {namespaces: [b], allRights: false, prefixes: [/b/]}]}}`,
		},
	} {
		// Going from one spelling to the other changes no immutable field.
		object := objectOfKind(t, namespace, tc.kind, tc.rendered)
		if err := server.Client.Create(t.Context(), object); err != nil {
			t.Fatalf("%s: %v", tc.rendered, err)
		}
		for _, spec := range []string{tc.plain, tc.rendered} {
			object.Object["spec"] = parseSpec(t, spec)
			if err := server.Client.Update(t.Context(), object); err != nil {
				t.Errorf("update to %s: %v", spec, err)
			}
		}
		if err := server.Client.Delete(t.Context(), object); err != nil {
			t.Fatal(err)
		}
	}
}

func TestEmptyValue_KeptInMap(t *testing.T) {
	spec := parseSpec(t, `{podTemplate: {spec: {priorityClassName: "", nodeSelector: {etcd: ""}}}}`)
	c, _ := decoded(t, "EtcdCluster", spec).(*v1alpha1.EtcdCluster)
	if diff := cmp.Diff(&v1alpha1.PodSpec{NodeSelector: map[string]string{"etcd": ""}}, c.Spec.PodTemplate.Spec); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

package integration

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// oddNumbers are values that Go may fail to decode as a number or a quantity.
func oddNumbers() []any {
	odd := []any{int64(50), int64(1) << 31, -(int64(1) << 31) - 1, 1e19, 1e30, 0.5, true, nil}
	for _, text := range []string{
		"", "-1", "+1", ".5", "5.", ".", "1e3", "1E+3", "1e0.5", "1.5e9.0", "2E9.", "1e", "1e100", "1e99999999999999999999",
		"99999999999999999999999999", "1Gi", "1.2Gi", "1gi", "1K", "1 ",
	} {
		odd = append(odd, text)
	}
	return odd
}

// oddTexts are values that Go may fail to decode as a duration or a time.
func oddTexts() []any {
	return []any{"1h", "", "one", "99999999999999999999h", "9999999h", "1d", "0d5m", "1d1d", "1.5d", "99999d1999999h", "1999999h1999999h", ".h",
		"2026-01-01t00:00:00z", int64(1)}
}

// The operator cannot manage an EtcdCluster that it cannot decode, and one such EtcdArchive or EtcdBackup would hide
// all others of its kind. So the API server must refuse whatever Go refuses, in every field.
func TestCRDs_AcceptOnlyDecodableValues(t *testing.T) {
	for kind, row := range map[string]struct {
		into  client.Object
		least int // fields that take any of the values
	}{
		"EtcdCluster": {&v1alpha1.EtcdCluster{}, 50},
		"EtcdArchive": {&v1alpha1.EtcdArchive{}, 8},
		"EtcdBackup":  {&v1alpha1.EtcdBackup{}, 1},
		"EtcdUser":    {&v1alpha1.EtcdUser{}, 2},
	} {
		t.Run(kind, func(t *testing.T) { acceptedCanBeDecoded(t, kind, row.into, row.least) })
	}
}

func acceptedCanBeDecoded(t *testing.T, kind string, into client.Object, least int) {
	t.Helper()
	namespace := newNamespace(t)
	fields := map[string][]any{} // what was accepted for each
	for _, f := range specFields(t, kind) {
		name := strings.Join(f.path, ".")
		odd := oddTexts()
		if f.number {
			odd = oddNumbers()
		}
		for _, value := range odd {
			object := etcdCluster(t, namespace, "demo", `{}`)
			object.SetKind(kind)
			object.Object["spec"] = completed(kind, f.with(value))
			if server.Client.Create(t.Context(), object, client.DryRunAll) != nil {
				continue
			}
			fields[name] = append(fields[name], value)
			if err := decodes(object, into); err != nil {
				t.Errorf("%s: %#v is accepted, but cannot be decoded: %v", name, value, err)
			}
		}
		if f.number && len(fields[name]) == 0 {
			t.Errorf("%s: no value is accepted, so this field is not tested", name)
		}
	}
	if len(fields) < least {
		t.Errorf("only %d fields take any of the values, want most of those that the spec has", len(fields))
	}
}

// completed adds what validation rules require beyond the schema: a restore's origin, an archive's destination, and a
// user's permissions.
func completed(kind string, spec map[string]any) map[string]any {
	if destination, is := spec["destination"].(map[string]any); is && len(destination) == 0 {
		destination["volume"] = map[string]any{"claimName": "demo"}
	}
	if restore, is := spec["restore"].(map[string]any); is {
		if from, is := restore["from"].(map[string]any); is && len(from) == 0 {
			from["archiveName"] = "demo"
		}
	}
	if kind == "EtcdUser" && spec["permissions"] == nil {
		spec["allRights"] = true
	}
	return spec
}

func decodes(object *unstructured.Unstructured, into client.Object) error {
	b, err := json.Marshal(object)
	if err != nil {
		return fmt.Errorf("encode what the API server returned: %w", err)
	}
	return json.Unmarshal(b, into)
}

// specField is a field of the spec that holds a single value.
type specField struct {
	path   []string
	number bool
	// form is "duration" or "quantity" for such fields.
	form string
	// with returns a spec with this value and the fields that its parents require.
	with func(value any) map[string]any
}

func specFields(t *testing.T, kind string) []specField {
	t.Helper()
	crd := &unstructured.Unstructured{}
	crd.SetAPIVersion("apiextensions.k8s.io/v1")
	crd.SetKind("CustomResourceDefinition")
	if err := server.Client.Get(t.Context(), client.ObjectKey{Name: strings.ToLower(kind) + "s.quorate.dev"}, crd); err != nil {
		t.Fatalf("read the CRD: %v", err)
	}
	versions, _, _ := unstructured.NestedSlice(crd.Object, "spec", "versions")
	version, _ := versions[0].(map[string]any)
	spec, found, err := unstructured.NestedMap(version, "schema", "openAPIV3Schema", "properties", "spec")
	if err != nil || !found {
		t.Fatalf("the CRD has no schema of the spec: %v", err)
	}
	return fieldsOf(nil, spec, func(value any) map[string]any {
		m, _ := value.(map[string]any)
		return m
	})
}

// fieldsOf lists the fields below a schema. put places a value in a spec.
func fieldsOf(path []string, schema map[string]any, put func(any) map[string]any) []specField {
	var list []specField
	below := func(name string, part any, wrap func(any) any) {
		if s, is := part.(map[string]any); is {
			list = append(list, fieldsOf(append(slices.Clone(path), name), s, func(v any) map[string]any { return put(wrap(v)) })...)
		}
	}
	properties, _ := schema["properties"].(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(properties)) {
		below(name, properties[name], func(v any) any {
			object, _ := example(schema).(map[string]any)
			object[name] = v
			return object
		})
	}
	below("[]", schema["items"], func(v any) any { return []any{v} })
	below("{}", schema["additionalProperties"], func(v any) any { return map[string]any{"example.com/a": v} })
	if len(list) > 0 {
		return list
	}
	number := schema["type"] == "integer" || schema["x-kubernetes-int-or-string"] == true
	field := specField{path: path, number: number, with: put}
	if schema["x-kubernetes-int-or-string"] == true {
		field.form = "quantity"
	} else if strings.Contains(fmt.Sprint(schema["x-kubernetes-validations"]), "duration(") {
		field.form = "duration"
	}
	return []specField{field}
}

// example returns the smallest value that a schema accepts.
func example(schema map[string]any) any {
	if choices, _ := schema["enum"].([]any); len(choices) > 0 {
		return choices[0]
	}
	switch schema["type"] {
	case "object":
		object := map[string]any{}
		properties, _ := schema["properties"].(map[string]any)
		required, _ := schema["required"].([]any)
		for _, name := range required {
			part, _ := properties[fmt.Sprint(name)].(map[string]any)
			object[fmt.Sprint(name)] = example(part)
		}
		return object
	case "array":
		return []any{}
	case "integer":
		return int64(1)
	case "boolean":
		return false
	default:
		return "a"
	}
}

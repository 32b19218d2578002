// Package edits has what it takes to check that the owned objects depend only on today's manifests: a value for every
// field, and a form in which the objects of two namespaces can be compared.
package edits

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

//go:embed walks.yaml
var walks []byte

// Walk is a set of fields that can be edited together. walks.yaml explains it.
type Walk struct {
	Name   string            `json:"name"`
	Base   map[string]any    `json:"base"`
	Fields map[string][2]any `json:"fields"`
	// Unready names the resources that never become Ready.
	Unready    []string `json:"unready"`
	RevertOnly bool     `json:"revertOnly"`
}

// Walks returns all walks, with the fields of walks.yaml and PodFields.
func Walks() ([]Walk, error) {
	var all []Walk
	if err := yaml.UnmarshalStrict(walks, &all); err != nil {
		return nil, err
	}
	for name, field := range PodFields {
		var values []any
		if err := yaml.UnmarshalStrict([]byte(field.WalkValues), &values); err != nil {
			return nil, fmt.Errorf("the WalkValues of %s in PodFields: %w", name, err)
		}
		if len(values) != 2 {
			return nil, fmt.Errorf("%s needs two WalkValues in PodFields", name)
		}
		walk := "everyday"
		if field.Unscheduled {
			walk = "unscheduled"
		}
		i := slices.IndexFunc(all, func(w Walk) bool { return w.Name == walk })
		if i < 0 {
			return nil, fmt.Errorf("walks.yaml has no walk %q", walk)
		}
		all[i].Fields["c.podTemplate.spec."+name] = [2]any(values)
	}
	return all, nil
}

var kinds = map[byte]string{'c': "EtcdCluster", 'u': "EtcdUser", 'a': "EtcdArchive"}

// Manifest returns the resources with the base values (level 0), or with the first or second values.
func (w Walk) Manifest(level int) []*unstructured.Unstructured {
	values, objects := maps.Clone(w.Base), map[string]*unstructured.Unstructured{}
	for path, pair := range w.Fields {
		if level > 0 {
			values[path] = pair[level-1]
		}
	}
	for _, path := range slices.Sorted(maps.Keys(values)) {
		name, field, _ := strings.Cut(path, ".")
		if objects[name] == nil {
			objects[name] = &unstructured.Unstructured{}
			objects[name].SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kinds[name[0]]))
			objects[name].SetName(name)
		}
		if values[path] == nil {
			continue
		}
		keys := strings.Split("spec."+field, ".")
		if err := unstructured.SetNestedField(objects[name].Object, values[path], keys...); err != nil {
			panic(err) // a path in walks.yaml leads through a value
		}
	}
	return slices.Collect(maps.Values(objects))
}

// WhyNotReady is empty if the resource is Ready for its spec. If it cannot become Ready, a status for its spec is
// enough.
func WhyNotReady(obj *unstructured.Unstructured, cannot bool) string {
	conditions, _, _ := unstructured.NestedSlice(obj.Object, "status", "conditions")
	for _, entry := range conditions {
		c, _ := entry.(map[string]any)
		if c["type"] != v1alpha1.ConditionReady || c["observedGeneration"] != obj.GetGeneration() {
			continue
		}
		if c["status"] == "True" || cannot && c["reason"] != v1alpha1.ReasonNoCluster {
			return ""
		}
		return fmt.Sprintf("%s is not Ready: %v", obj.GetName(), c["message"])
	}
	return obj.GetName() + " has no status for its spec"
}

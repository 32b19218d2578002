package owned

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// tree is an object as JSON.
type tree = map[string]any

const recordKey = "metadata.annotations." + metadata.AnnotationDesired

// merge returns the live object with the desired fields, and without those that the operator no longer sets. A list is
// one field, whose items may have more than is desired, such as defaults.
func merge(live, desired client.Object) client.Object {
	content, wanted := treeOf(live), settable(desired)
	for _, shape := range formerShapes(live) {
		prune(content, shape, wanted)
	}
	for _, path := range exclusive[KindOf(desired)] {
		unstructured.RemoveNestedField(content, path...)
	}
	set(content, wanted, edited(live, desired))
	merged, _ := reflect.New(reflect.TypeOf(live).Elem()).Interface().(client.Object)
	if u, is := merged.(runtime.Unstructured); is {
		u.SetUnstructuredContent(content)
	} else {
		must(runtime.DefaultUnstructuredConverter.FromUnstructured(content, merged))
	}
	if metav1.GetControllerOf(merged) == nil {
		merged.SetOwnerReferences(append(merged.GetOwnerReferences(), desired.GetOwnerReferences()...))
	}
	adjust(merged, live)
	if !edited(live, desired) && slices.Equal(compare(live, merged).keys, []string{recordKey}) {
		return live // the record of an earlier release is not worth a write
	}
	return merged
}

// prune removes the fields of the shape that are not wanted.
func prune(content, shape, wanted tree) {
	for key, part := range shape {
		inner, nested := part.(tree)
		has, _ := content[key].(tree)
		stays, _ := wanted[key].(tree)
		prune(has, inner, stays)
		if wanted[key] == nil && (!nested || len(has) == 0) {
			delete(content, key)
		}
	}
}

// set copies the wanted values. After an edit it must replace every list, because an item may have lost a field.
func set(content, wanted tree, replace bool) {
	for key, value := range wanted {
		inner, nested := value.(tree)
		has, exists := content[key].(tree)
		switch {
		case nested && exists:
			set(has, inner, replace)
		case replace || len(lacking("", content[key], value)) > 0:
			content[key] = value
		}
	}
}

// lacking returns the keys of the wanted values that are missing or different.
func lacking(path string, has, wanted any) (keys []string) {
	switch wanted := wanted.(type) {
	case tree:
		content, _ := has.(tree)
		for _, key := range slices.Sorted(maps.Keys(wanted)) {
			keys = append(keys, lacking(join(path, key), content[key], wanted[key])...)
		}
	case []any:
		items, _ := has.([]any)
		if len(items) != len(wanted) {
			return []string{path}
		}
		for i := range wanted {
			keys = append(keys, lacking(fmt.Sprintf("%s[%d]", path, i), items[i], wanted[i])...)
		}
	default:
		if wanted != nil && has != wanted {
			return []string{path}
		}
	}
	return keys
}

func join(path, key string) string {
	if path == "" {
		return key
	}
	return path + "." + key
}

// difference is how a live object differs from what is wanted. The hash also covers the values.
type difference struct {
	keys []string
	hash string
}

func compare(live, wanted client.Object) difference {
	var d difference
	values := []any{live.GetUID()}
	var walk func(path string, has, wants any)
	walk = func(path string, has, wants any) {
		content, nested := has.(tree)
		inner, alsoNested := wants.(tree)
		switch {
		case reflect.DeepEqual(has, wants):
		case nested || alsoNested:
			both := tree{}
			maps.Copy(both, content)
			maps.Copy(both, inner)
			for _, key := range slices.Sorted(maps.Keys(both)) {
				walk(join(path, key), content[key], inner[key])
			}
			if len(both) == 0 { // an empty selector is not the same as none
				d.keys = append(d.keys, path)
			}
		case len(lacking(path, has, wants)) > 0:
			d.keys, values = append(d.keys, lacking(path, has, wants)...), append(values, has, wants)
		default:
			d.keys, values = append(d.keys, path), append(values, has, wants)
		}
	}
	walk("", treeOf(live), treeOf(wanted))
	d.hash = hashOf([]any{d.keys, values})
	return d
}

// treeOf returns a copy of the object's content.
func treeOf(obj client.Object) tree {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(obj.DeepCopyObject())
	must(err)
	return content
}

// settable is the part of a desired object that is merged.
func settable(desired client.Object) tree {
	content := withoutSystemFields(treeOf(desired))
	maps.DeleteFunc(content, func(_ string, value any) bool { return value == nil })
	return content
}

func withoutSystemFields(content tree) tree {
	for _, key := range []string{"apiVersion", "kind", "status"} {
		delete(content, key)
	}
	meta, _ := content["metadata"].(tree)
	maps.DeleteFunc(meta, func(key string, _ any) bool { return key != "labels" && key != "annotations" })
	return content
}

func hashOf(value any) string { return metadata.ShortHash(encode(value)) }

func encode(value any) string {
	text, err := json.Marshal(value)
	must(err)
	return string(text)
}

// must is for conversions of Kubernetes objects to and from JSON, which cannot fail.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

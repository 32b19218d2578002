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

// tree is an object as JSON, after indexLists.
type tree = map[string]any

const recordKey = "metadata.annotations." + metadata.AnnotationDesired

// merge returns the live object with the desired fields, and without those that the operator no longer sets. A list
// without a key is one field, whose items may have more than is desired, such as defaults.
func merge(live, desired client.Object) client.Object {
	content, wanted := treeOf(live), settable(desired)
	if edited(live, desired) || recorded(live) == nil {
		prune(content, formerShape(live), wanted)
	}
	for _, path := range exclusive[KindOf(desired)] {
		unstructured.RemoveNestedField(content, path...)
	}
	set(content, wanted, edited(live, desired))
	merged := objectOf(content, live)
	if metav1.GetControllerOf(merged) == nil {
		merged.SetOwnerReferences(append(merged.GetOwnerReferences(), desired.GetOwnerReferences()...))
	}
	adjust(merged, live, desired)
	if !edited(live, desired) && slices.Equal(compare(live, merged).keys, []string{recordKey}) {
		return live // a record of format 8 or earlier is not worth a write
	}
	return merged
}

// prune removes the fields of the shape that are not wanted, and a keyed list whose items the shape does not name.
func prune(content, shape, wanted tree) {
	for key, part := range shape {
		inner, nested := part.(tree)
		has, _ := content[key].(tree)
		stays, _ := wanted[key].(tree)
		prune(has, inner, stays)
		if (wanted[key] == nil && (!nested || len(has) == 0 || isItem(key))) || (!nested && isList(has)) {
			delete(content, key)
		}
	}
}

// set copies the wanted values. After an edit it replaces lists without a key, because an item may have lost a field.
func set(content, wanted tree, replace bool) {
	for key, value := range wanted {
		inner, nested := value.(tree)
		has, exists := content[key].(tree)
		switch {
		case key == orderKey:
			content[key] = mergeOrder(content, wanted)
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
	case order:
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
	if path == "" || isItem(key) {
		return path + key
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
	resolve("", treeOf(live), treeOf(wanted), func(path string, has, wants any) any {
		keys := lacking(path, has, wants)
		if len(keys) == 0 || isItem(path) {
			keys = []string{path}
		}
		d.keys, values = append(d.keys, keys...), append(values, has, wants)
		return wants
	})
	d.hash = hashOf([]any{d.keys, values})
	return d
}

// resolve calls choose for each field that differs, and returns the content with the chosen values. Nil is no value.
func resolve(path string, has, wants any, choose func(path string, has, wants any) any) any {
	if reflect.DeepEqual(has, wants) {
		return wants
	}
	content, _ := has.(tree)
	inner, _ := wants.(tree)
	both := tree{}
	maps.Copy(both, content)
	maps.Copy(both, inner)
	if len(both) == 0 || (isItem(path) && (has == nil || wants == nil)) { // an empty selector is not the same as none
		return choose(path, has, wants)
	}
	for _, key := range slices.Sorted(maps.Keys(both)) {
		if key == orderKey {
			both[key] = mergeOrder(content, inner)
			continue
		}
		both[key] = resolve(join(path, key), content[key], inner[key], choose)
		if both[key] == nil {
			delete(both, key)
		}
	}
	if len(both) == 0 && (has == nil || wants == nil) {
		return nil
	}
	return both
}

// treeOf returns a copy of the object's content.
func treeOf(obj client.Object) tree {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(obj.DeepCopyObject())
	must(err)
	return indexLists(content)
}

// objectOf returns an object with this content, and with the type of another.
func objectOf(content any, like client.Object) client.Object {
	plain, _ := restoreLists(content).(tree)
	obj, _ := reflect.TypeAssert[client.Object](reflect.New(reflect.TypeOf(like).Elem()))
	if u, is := obj.(runtime.Unstructured); is {
		u.SetUnstructuredContent(plain)
	} else {
		must(runtime.DefaultUnstructuredConverter.FromUnstructured(plain, obj))
	}
	return obj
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

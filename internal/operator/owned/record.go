package owned

import (
	"encoding/json"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// manager is the field manager of the operator's writes. The API server derives it from the name of the binary.
const manager = "quorate"

// Record notes on a desired object which fields it sets, as "HASH JSON". The JSON has its shape, with 0 for each value
// and list. That is how a later write knows what to remove.
func Record(desired client.Object) {
	metadata.SetAnnotation(desired, metadata.AnnotationDesired, hashOf(desired)+" "+encode(shapeOf(settable(desired))))
}

// edited reports whether the live object was written for another desired one. Earlier releases recorded only the hash.
func edited(live, desired client.Object) bool {
	hash, _, _ := strings.Cut(live.GetAnnotations()[metadata.AnnotationDesired], " ")
	return !strings.HasPrefix(desired.GetAnnotations()[metadata.AnnotationDesired], hash+" ")
}

func shapeOf(value any) any {
	content, nested := value.(tree)
	if !nested {
		return 0
	}
	shape := tree{}
	for key, v := range content {
		shape[key] = shapeOf(v)
	}
	return shape
}

// recorded returns the shape in the object's record; nil if an earlier release wrote it, or the record is damaged.
func recorded(obj metav1.Object) (shape tree) {
	_, text, _ := strings.Cut(obj.GetAnnotations()[metadata.AnnotationDesired], " ")
	if json.Unmarshal([]byte(text), &shape) != nil {
		return nil
	}
	return shape
}

// formerShapes are the fields that the operator has set on the object. Without a record, the API server's show them.
func formerShapes(obj client.Object) []tree {
	if shape := recorded(obj); shape != nil {
		return []tree{shape}
	}
	var shapes []tree
	for _, entry := range obj.GetManagedFields() {
		var fields tree
		if isOurs(entry) && json.Unmarshal(entry.FieldsV1.GetRawBytes(), &fields) == nil {
			shape, _ := managedShape(fields).(tree)
			shapes = append(shapes, withoutSystemFields(shape))
		}
	}
	return shapes
}

func isOurs(entry metav1.ManagedFieldsEntry) bool {
	return entry.Manager == manager && entry.Subresource == "" && entry.FieldsV1 != nil
}

// managedShape converts FieldsV1, in which "f:" names a field, "." the parent itself, and any other key a list item.
func managedShape(fields tree) any {
	shape := tree{}
	for key, value := range fields {
		children, _ := value.(tree)
		if name, isField := strings.CutPrefix(key, "f:"); isField {
			shape[name] = managedShape(children)
		} else if key != "." {
			return 0
		}
	}
	if len(fields) == 0 {
		return 0
	}
	return shape
}

// TrimManagedFields is a cache transform. It keeps only the managed fields that stand in for a missing record.
func TrimManagedFields(in any) (any, error) {
	if obj, is := in.(metav1.Object); is && obj.GetManagedFields() != nil {
		obj.SetManagedFields(slices.DeleteFunc(obj.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool {
			return !isOurs(entry) || recorded(obj) != nil
		}))
	}
	return in, nil
}

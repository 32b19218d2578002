package backup

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/quorate/quorate/api/v1alpha1"
)

// These types lack the kinds' own decoders, which accept any field.
type (
	plainArchive v1alpha1.EtcdArchive
	plainCluster v1alpha1.EtcdCluster
)

// hasUnknownKind reports whether an object is of Quorate's API group, but of none of its kinds.
func hasUnknownKind(object metav1.TypeMeta) bool {
	kinds := []string{"EtcdCluster", "EtcdArchive", "EtcdBackup", "EtcdUser"}
	return object.GroupVersionKind().Group == v1alpha1.GroupVersion.Group &&
		!slices.Contains(kinds, strings.TrimSuffix(object.Kind, "List"))
}

// findUnknownFields returns a warning for each field of a manifest that the plain type does not have.
func findUnknownFields(document []byte, plain any) (warnings []string) {
	var manifest unstructured.Unstructured
	if json.Unmarshal(document, &manifest.Object) != nil {
		return nil // decoding the object reports it
	}
	subject := manifest.GetKind() + " " + manifest.GetName()
	delete(manifest.Object, "status")
	clearValues(manifest.Object)
	err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(manifest.Object, plain, true)
	if strict, is := runtime.AsStrictDecodingError(err); is {
		for _, unknown := range strict.Errors() {
			warnings = append(warnings, fmt.Sprintf("%s has the %s", subject, unknown))
		}
	}
	return warnings
}

// clearValues keeps only the names of the fields. A plain type would refuse values such as "" and 7d for a duration.
func clearValues(content any) any {
	switch content := content.(type) {
	case map[string]any:
		for key, value := range content {
			content[key] = clearValues(value)
		}
	case []any:
		for i, item := range content {
			content[i] = clearValues(item)
		}
	default:
		return nil
	}
	return content
}

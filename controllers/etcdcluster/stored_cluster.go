package etcdcluster

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quantity"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// EtcdClusters are cached unstructured, and decoded one by one. In a typed cache, a single object that cannot be
// decoded would break the list, and with it every other cluster.

// NewUnstructured returns an empty unstructured EtcdCluster.
func NewUnstructured() *unstructured.Unstructured {
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("EtcdCluster"))
	return u
}

// unreadableSpecError reports an EtcdCluster whose spec cannot be decoded.
type unreadableSpecError struct {
	stored *unstructured.Unstructured
	err    error
}

func (e *unreadableSpecError) Error() string { return "the spec cannot be read: " + e.err.Error() }

func (e *unreadableSpecError) Unwrap() error { return e.err }

// Decode decodes an EtcdCluster, and returns an unreadableSpecError if it cannot. It tolerates a status that cannot be
// decoded, because the next write replaces it.
func Decode(stored *unstructured.Unstructured, c *v1alpha1.EtcdCluster) error {
	if err := checkResourceQuantities(stored); err != nil {
		return &unreadableSpecError{stored: stored, err: err}
	}
	err := decodeInto(stored.Object, c)
	if err == nil {
		return nil
	}
	content := maps.Clone(stored.Object)
	content["status"] = persistentStatusFields(stored)
	if decodeInto(content, c) == nil {
		return nil
	}
	return &unreadableSpecError{stored: stored, err: err}
}

func decodeInto(content map[string]any, c *v1alpha1.EtcdCluster) error {
	b, err := json.Marshal(content)
	if err != nil {
		return fmt.Errorf("encode what is stored: %w", err)
	}
	*c = v1alpha1.EtcdCluster{}
	return quantity.Unmarshal(b, c)
}

// persistentStatusFields returns the part of a status that is not recomputed from each observation.
func persistentStatusFields(stored *unstructured.Unstructured) map[string]any {
	status, _, _ := unstructured.NestedMap(stored.Object, "status")
	maps.DeleteFunc(status, func(field string, _ any) bool {
		return !slices.Contains([]string{"clusterID", "endpoints", "version"}, field)
	})
	return status
}

// hugeExponent matches quantities that take minutes and gigabytes of memory to parse.
var hugeExponent = regexp.MustCompile(`[eE][+-]?[0-9]{3,}$`)

// checkResourceQuantities reports a resource quantity that cannot be parsed. The API server rejects such values now,
// but older objects may contain them.
func checkResourceQuantities(stored *unstructured.Unstructured) error {
	for _, list := range []string{"requests", "limits"} {
		path := []string{"spec", "podTemplate", "spec", "resources", list}
		amounts, _, _ := unstructured.NestedMap(stored.Object, path...)
		for _, name := range slices.Sorted(maps.Keys(amounts)) {
			amount := fmt.Sprint(amounts[name])
			if !isQuantity(amount) {
				return fmt.Errorf("%s.%s is %q, which is no quantity", strings.Join(path, "."), name,
					reasons.Shorten(amount, 64))
			}
		}
	}
	return nil
}

func isQuantity(text string) bool {
	if len(text) > quantity.MaxLength+len("Ki") || hugeExponent.MatchString(text) {
		return false
	}
	_, err := resource.ParseQuantity(text)
	return err == nil
}

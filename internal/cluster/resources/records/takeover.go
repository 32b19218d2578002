package records

import (
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/etcdid"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// AnnotationTakeover on a recovery ConfigMap is its state.Takeover, in JSON.
const AnnotationTakeover = "quorate.dev/take-over"

// FenceOf returns the ID of the alarm with which a restore Pod of the current spec fences its source.
func FenceOf(c *v1alpha1.EtcdCluster, r state.Reseed) uint64 {
	return etcdid.FenceID(SeededMember(c, r).MemberID)
}

// ParseTakeover decodes the progress that a recovery ConfigMap records. It is zero before the consent.
func ParseTakeover(cm *corev1.ConfigMap) (t state.Takeover, err error) {
	stored, found := cm.Annotations[AnnotationTakeover]
	if !found {
		return t, nil
	}
	if err := json.Unmarshal([]byte(stored), &t); err != nil || t.Trial == nil || t.Fence == 0 {
		return t, fmt.Errorf("recovery ConfigMap %s/%s: %s cannot be parsed", cm.Namespace, cm.Name, AnnotationTakeover)
	}
	return t, nil
}

// RecordTakeover records the progress of a takeover on its recovery ConfigMap.
func RecordTakeover(cm *corev1.ConfigMap, t state.Takeover) {
	encoded, err := json.Marshal(t)
	if err != nil {
		panic(err) // it was decoded from JSON
	}
	metadata.SetAnnotation(cm, AnnotationTakeover, string(encoded))
}

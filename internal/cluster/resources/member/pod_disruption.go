package member

import (
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// An eviction loses all data of a single ephemeral member, and Karpenter does not spare Pods with an emptyDir. A
// PodDisruptionBudget would block kubectl drain forever, so the Pod gets AnnotationDoNotDisrupt instead. Policies and
// administrators set that annotation too, so the Pod records whether it is the operator's.

// notKeepingNode is the value of metadata.AnnotationKeepsNode while the operator has not set AnnotationDoNotDisrupt.
const notKeepingNode = "false"

// initDoNotDisrupt sets the annotations of a new Pod, which has the user's already.
func initDoNotDisrupt(annotations map[string]string, c *v1alpha1.EtcdCluster) {
	if c.Spec.Storage.Ephemeral != nil {
		annotations[metadata.AnnotationKeepsNode] = notKeepingNode
		updateDoNotDisrupt(annotations, nil, c)
	}
}

// updateDoNotDisrupt lets the annotation follow the cluster's size, unless the user gives it. Pods on volumes and Pods
// of earlier releases have no record, and are left alone.
func updateDoNotDisrupt(annotations, user map[string]string, c *v1alpha1.EtcdCluster) {
	record, single := annotations[metadata.AnnotationKeepsNode], ptr.Deref(c.Spec.Replicas, 0) == 1
	value, has := annotations[AnnotationDoNotDisrupt]
	_, given := user[AnnotationDoNotDisrupt]
	switch {
	case record == "":
	case single && !has && !given:
		annotations[AnnotationDoNotDisrupt] = metadata.True
		annotations[metadata.AnnotationKeepsNode] = metadata.True
	case !single && record == metadata.True:
		annotations[metadata.AnnotationKeepsNode] = notKeepingNode
		if value == metadata.True && !given {
			delete(annotations, AnnotationDoNotDisrupt)
		}
	}
}

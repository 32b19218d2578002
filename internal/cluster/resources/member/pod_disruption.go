package member

import (
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// Karpenter spares neither an emptyDir nor a local volume, and a single member has no other copy of its data.
// A PodDisruptionBudget would block kubectl drain forever, so the Pod gets AnnotationDoNotDisrupt instead. Policies and
// administrators set that annotation too, so the Pod records whether it is the operator's.

// notKeepingNode is the value of metadata.AnnotationKeepsNode while the operator has not set AnnotationDoNotDisrupt.
const notKeepingNode = "false"

// initDoNotDisrupt gives a new ephemeral Pod its record. AnnotationDoNotDisrupt follows in an update, so that a policy
// that refuses the annotation does not refuse the Pod.
func initDoNotDisrupt(annotations map[string]string, c *v1alpha1.EtcdCluster) {
	if c.Spec.Storage.Ephemeral != nil {
		annotations[metadata.AnnotationKeepsNode] = notKeepingNode
	}
}

// updateDoNotDisrupt lets the annotation follow the cluster's size. That a volume is local is known only once it is
// bound. Other Pods without a record are left alone: those on network disks, and ephemeral ones that lack it.
// Invariant: a Pod on a network disk gets no record, or the annotation would keep its node from being upgraded.
func updateDoNotDisrupt(annotations, user map[string]string, c *v1alpha1.EtcdCluster, onLocalVolume bool) {
	if onLocalVolume || annotations[metadata.AnnotationKeepsNode] != "" {
		KeepNode(annotations, user, ptr.Deref(c.Spec.Replicas, 0) == 1)
	}
}

// KeepNode sets or removes AnnotationDoNotDisrupt, unless the user gives it or someone else has set it.
func KeepNode(annotations, user map[string]string, keep bool) {
	value, has := annotations[AnnotationDoNotDisrupt]
	_, given := user[AnnotationDoNotDisrupt]
	switch {
	case keep && !has && !given:
		annotations[AnnotationDoNotDisrupt] = metadata.True
		annotations[metadata.AnnotationKeepsNode] = metadata.True
	case !keep && annotations[metadata.AnnotationKeepsNode] == metadata.True:
		annotations[metadata.AnnotationKeepsNode] = notKeepingNode
		if value == metadata.True && !given {
			delete(annotations, AnnotationDoNotDisrupt)
		}
	}
}

// ChangesDoNotDisrupt reports whether an update sets or removes the operator's own AnnotationDoNotDisrupt.
func ChangesDoNotDisrupt(before, after map[string]string) bool {
	isOwn := before[metadata.AnnotationKeepsNode] == metadata.True || after[metadata.AnnotationKeepsNode] == metadata.True
	return isOwn && before[AnnotationDoNotDisrupt] != after[AnnotationDoNotDisrupt]
}

// CopyDoNotDisrupt copies AnnotationDoNotDisrupt and its record, or their absence. A record without the annotation
// would claim the annotation that an administrator sets later.
func CopyDoNotDisrupt(to, from map[string]string) {
	for _, key := range []string{AnnotationDoNotDisrupt, metadata.AnnotationKeepsNode} {
		delete(to, key)
		if value, has := from[key]; has {
			to[key] = value
		}
	}
}

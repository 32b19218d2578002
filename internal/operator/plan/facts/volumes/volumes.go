// Package volumes says which PVCs are in use, who owns them, and how they differ from spec.storage.
package volumes

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// SpecSize is spec.storage.size in bytes.
func SpecSize(c *state.Cluster) int64 { return new(member.StorageSize(c.Object)).Value() }

// MaxSize is spec.storage.maxSize in bytes; 0 without automatic growth.
func MaxSize(c *state.Cluster) int64 {
	if q := c.Object.Spec.Storage.MaxSize; q != nil && !c.Ephemeral() {
		return q.Value()
	}
	return 0
}

// WithoutRemovedMembers returns the volumes whose member is not recorded as removed (retired).
func WithoutRemovedMembers(volumes []state.Volume) []state.Volume {
	return slices.DeleteFunc(slices.Clone(volumes), func(v state.Volume) bool { return v.Retired })
}

// InUse returns the volumes on which etcd runs or may be started: those of the members, those whose member is not known
// to be removed, and the new volume of a restore, recovery or takeover. A PVC that was never bound has no volume yet.
func InUse(c *state.Cluster) []state.Volume {
	list := make([]state.Volume, 0, len(c.Members))
	for _, m := range c.Members {
		if m.Volume != nil {
			list = append(list, *m.Volume)
		}
	}
	if r := c.ActiveReseed(); r != nil && r.Volume != nil {
		list = append(list, *r.Volume)
	}
	return slices.DeleteFunc(append(list, WithoutRemovedMembers(c.Leftovers.Volumes)...), func(v state.Volume) bool {
		return v.Retired || v.Terminating || v.IsReboundToOtherPV() || v.NeverBound()
	})
}

// LargestSize is the size in the spec, or the size of the largest volume. With automatic growth a PVC's request counts
// too, because it records the growth.
func LargestSize(c *state.Cluster) int64 {
	wanted := SpecSize(c)
	for _, v := range InUse(c) {
		wanted = max(wanted, v.UsableBytes(), min(v.Request, MaxSize(c)))
	}
	return wanted
}

// WhyPVCOutdated says why a pending PVC must be replaced; empty if it need not be, or v is nil. Kubernetes can change
// neither the class nor the size of such a PVC. What an admission webhook has changed is no difference, because the
// next PVC would get that too.
// Invariant: a PVC is replaced for an edit without a copy of its data only if it was never bound.
func WhyPVCOutdated(c *state.Cluster, owner string, v *state.Volume) string {
	if v == nil || !v.NeverBound() {
		return ""
	}
	switch class := ptr.Deref(member.ClusterFor(c, owner).Object.Spec.Storage.StorageClassName, ""); {
	case v.StorageClass != class && (class == "" || v.ActualStorageClass != class):
		return "its PVC was never bound, and spec.storage.storageClassName has changed"
	case v.SizeInSpec != 0 && v.Request == v.SizeInSpec && v.Request != SpecSize(c) && v.Request != LargestSize(c):
		return "its PVC was never bound, and spec.storage.size has changed"
	default:
		return ""
	}
}

// StorageClassMismatch says that the volume has a different StorageClass than the spec; empty if it does not. A spec
// without a class accepts any. Both the requested and the actual class count, so that an admission webhook that changes
// the class does not cause endless relocations.
func StorageClassMismatch(c *state.Cluster, v *state.Volume) string {
	wanted := ptr.Deref(c.Object.Spec.Storage.StorageClassName, "")
	if v == nil || wanted == "" || v.StorageClass == wanted || v.ActualStorageClass == wanted {
		return ""
	}
	return fmt.Sprintf("its PVC uses StorageClass %q and the spec asks for %q",
		cmp.Or(v.ActualStorageClass, v.StorageClass), wanted)
}

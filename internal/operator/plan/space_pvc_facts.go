package plan

import (
	"slices"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

func specSize(c *state.Cluster) int64 { return ptr.To(member.StorageSize(c.Object)).Value() }

// maxSize is spec.storage.maxSize in bytes; 0 without automatic growth.
func maxSize(c *state.Cluster) int64 {
	if q := c.Object.Spec.Storage.MaxSize; q != nil && !c.Ephemeral() {
		return q.Value()
	}
	return 0
}

func unretired(volumes []state.Volume) []state.Volume {
	return slices.DeleteFunc(slices.Clone(volumes), func(v state.Volume) bool { return v.Retired })
}

// livingVolumes are those that may be started, or run: the members', those whose member is not known to be removed, and
// the one to which a lost cluster is salvaged. A PVC that was never bound has no volume yet.
func livingVolumes(c *state.Cluster) []state.Volume {
	list := make([]state.Volume, 0, len(c.Members))
	for _, m := range c.Members {
		if m.Volume != nil {
			list = append(list, *m.Volume)
		}
	}
	if r := c.Underway(); r != nil && r.Volume != nil {
		list = append(list, *r.Volume)
	}
	return slices.DeleteFunc(append(list, unretired(c.Leftovers.Volumes)...), func(v state.Volume) bool {
		return v.Retired || v.Terminating || v.Rebound() || v.NeverBound()
	})
}

// largestSize is the size in the spec, or the size of the largest volume. With automatic growth a PVC's request counts
// too, because it records the growth.
func largestSize(c *state.Cluster) int64 {
	wanted := specSize(c)
	for _, v := range livingVolumes(c) {
		wanted = max(wanted, v.Usable(), min(v.Request, maxSize(c)))
	}
	return wanted
}

// outdatedPVC says why a pending PVC must be replaced; empty if it need not, or is nil. Kubernetes can change neither
// the class nor the size of such a PVC. What an admission webhook has changed is no difference, because the next PVC
// would get that too.
// Invariant: a PVC is replaced for an edit without a copy of its data only if it was never bound.
func outdatedPVC(c *state.Cluster, owner string, v *state.Volume) string {
	if v == nil || !v.NeverBound() {
		return ""
	}
	switch class := ptr.Deref(member.ClusterFor(c, owner).Object.Spec.Storage.StorageClassName, ""); {
	case v.StorageClass != class && (class == "" || v.ActualStorageClass != class):
		return "its PVC was never bound, and spec.storage.storageClassName has changed"
	case v.SizeInSpec != 0 && v.Request == v.SizeInSpec && v.Request != specSize(c) && v.Request != largestSize(c):
		return "its PVC was never bound, and spec.storage.size has changed"
	default:
		return ""
	}
}

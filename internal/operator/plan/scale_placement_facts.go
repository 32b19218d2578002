package plan

import (
	"cmp"
	"fmt"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/state"
)

// inSurgeSlot reports whether the member was added in the surge slot, and stands in for another.
func inSurgeSlot(c *state.Cluster, m state.Member) bool { return m.Surge() && m.Slot >= c.Replicas() }

// vacancy is the lowest free slot among those that the members should end up in.
func vacancy(c *state.Cluster) (slot int, vacant bool) {
	for slot := range c.Replicas() {
		if !c.SlotOccupied(slot) {
			return slot, true
		}
	}
	return 0, false
}

// otherClass says that the volume has a different StorageClass than the spec; empty if it does not. A spec without a
// class accepts any. Both the requested and the actual class count, so that an admission webhook that changes the class
// does not cause endless relocations.
func otherClass(c *state.Cluster, v *state.Volume) string {
	wanted := ptr.Deref(c.Object.Spec.Storage.StorageClassName, "")
	if v == nil || wanted == "" || v.StorageClass == wanted || v.ActualStorageClass == wanted {
		return ""
	}
	return fmt.Sprintf("its PVC uses StorageClass %q and the spec asks for %q",
		cmp.Or(v.ActualStorageClass, v.StorageClass), wanted)
}

package plan

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

// tieData has the volumes and the latch go with the object where the spec says Delete; where nobody owns them, no other
// tool shall take them for its own.
func (w *walk) tieData() {
	if differ := ownersDiffer(w.c); differ && owned(w.c) || !differ && prunable(w.c) {
		w.ensure(ApplyOwners{Owned: owned(w.c)})
	}
}

// releaseData unties the volumes and the latch from the object where the spec says Retain. It is harmless at any time,
// and must not be missed: until it is done, a deletion of the object takes the data along.
func (w *walk) releaseData() {
	if owned(w.c) || !ownersDiffer(w.c) {
		return
	}
	w.ensure(ApplyOwners{Owned: false})
	w.wait(v1alpha1.ReasonWaiting, "reclaimPolicy Retain is not in effect yet. Do not delete the EtcdCluster now: that "+
		"would delete its volumes")
}

func owned(c *state.Cluster) bool { return c.ReclaimPolicy() == "Delete" }

func ownersDiffer(c *state.Cluster) bool {
	want := types.UID("")
	if owned(c) {
		want = c.Object.UID
	}
	return c.Latch != nil && c.Latch.Owner != want ||
		slices.ContainsFunc(allVolumes(c), func(v state.Volume) bool { return v.Owner != want })
}

// prunable reports whether another tool may delete the latch or a volume; see resources.InstanceLabel.
func prunable(c *state.Cluster) bool {
	return c.Latch != nil && c.Latch.Prunable ||
		slices.ContainsFunc(allVolumes(c), func(v state.Volume) bool { return v.Prunable })
}

func allVolumes(c *state.Cluster) []state.Volume {
	volumes := slices.Clone(c.Leftovers.Volumes)
	for _, m := range c.Members {
		if m.Volume != nil {
			volumes = append(volumes, *m.Volume)
		}
	}
	return volumes
}

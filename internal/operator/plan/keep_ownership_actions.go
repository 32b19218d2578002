package plan

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// tieData makes the EtcdCluster the owner of the volumes and the records if reclaimPolicy is Delete. If they have no
// owner, it keeps other tools from mistaking them for their own.
func (w *planner) tieData() {
	if differ := ownersDiffer(w.c); differ && owned(w.c) || !differ && prunable(w.c) {
		w.ensure(steps.ApplyOwners{Owned: owned(w.c)})
	}
}

// releaseData removes the owner reference from the volumes and the records if reclaimPolicy is Retain. It is always
// harmless and must not be skipped: until it is done, deleting the EtcdCluster deletes the data.
func (w *planner) releaseData() {
	if owned(w.c) || !ownersDiffer(w.c) {
		return
	}
	w.ensure(steps.ApplyOwners{Owned: false})
	w.report(reasons.Wait(v1alpha1.ReasonWaiting, "reclaimPolicy Retain is not in effect yet").
		Then("Do not delete the EtcdCluster now: that would delete its volumes"))
}

func owned(c *state.Cluster) bool { return c.ReclaimPolicy() == "Delete" }

func ownersDiffer(c *state.Cluster) bool {
	want := types.UID("")
	if owned(c) {
		want = c.Object.UID
	}
	return c.Latch != nil && c.Latch.Owner != want ||
		slices.ContainsFunc(c.Recoveries, func(r *state.Recovery) bool { return r.Owner != want }) ||
		slices.ContainsFunc(allVolumes(c), func(v state.Volume) bool { return v.Owner != want })
}

// prunable reports whether another tool may delete the latch or a volume; see metadata.InstanceLabel.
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

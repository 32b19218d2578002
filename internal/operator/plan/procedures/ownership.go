package procedures

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// ReleaseData removes the owner reference from the volumes and the records if reclaimPolicy is Retain. It is always
// harmless and must not be skipped: until it is done, deleting the EtcdCluster deletes the data.
func ReleaseData(w *planner.Planner) {
	if ClusterOwnsData(w.Cluster) || !OwnersDiffer(w.Cluster) {
		return
	}
	w.Ensure(steps.ApplyOwners{Owned: false})
	w.Report(reasons.Wait(v1alpha1.ReasonWaiting, "reclaimPolicy Retain is not in effect yet").
		Then("Do not delete the EtcdCluster now: that would delete its volumes"))
}

// ClusterOwnsData reports whether the volumes and records should be deleted with the EtcdCluster.
func ClusterOwnsData(c *state.Cluster) bool { return c.ReclaimPolicy() == "Delete" }

// OwnersDiffer reports whether the owner of a volume or record does not match reclaimPolicy.
func OwnersDiffer(c *state.Cluster) bool {
	want := types.UID("")
	if ClusterOwnsData(c) {
		want = c.Object.UID
	}
	return slices.ContainsFunc(dataOwners(c), func(owner types.UID) bool { return owner != want })
}

// DataIsOwned reports whether Kubernetes would delete a volume or a record with the EtcdCluster.
func DataIsOwned(c *state.Cluster) bool { return slices.Contains(dataOwners(c), c.Object.UID) }

// dataOwners has the owner of each volume and record; an empty UID if it has none.
func dataOwners(c *state.Cluster) []types.UID {
	var owners []types.UID
	if c.Latch != nil {
		owners = append(owners, c.Latch.Owner)
	}
	for _, r := range c.Reseeds {
		owners = append(owners, r.Owner)
	}
	for _, v := range AllVolumes(c) {
		owners = append(owners, v.Owner)
	}
	return owners
}

// AllVolumes returns the members' volumes and the leftover ones.
func AllVolumes(c *state.Cluster) []state.Volume {
	volumes := slices.Clone(c.Leftovers.Volumes)
	for _, m := range c.Members {
		if m.Volume != nil {
			volumes = append(volumes, *m.Volume)
		}
	}
	return volumes
}

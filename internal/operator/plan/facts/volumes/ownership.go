package volumes

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/state"
)

// ClusterOwnsData reports whether the volumes and records should be deleted with the EtcdCluster.
func ClusterOwnsData(c *state.Cluster) bool { return c.ReclaimPolicy() == "Delete" }

// OwnersViolateReclaimPolicy reports whether the owner of a volume or record does not match reclaimPolicy.
func OwnersViolateReclaimPolicy(c *state.Cluster) bool {
	want := types.UID("")
	if ClusterOwnsData(c) {
		want = c.Object.UID
	}
	return slices.ContainsFunc(dataOwners(c), func(owner types.UID) bool { return owner != want })
}

// DataIsOwned reports whether Kubernetes would delete a volume or a record with the EtcdCluster.
func DataIsOwned(c *state.Cluster) bool { return slices.Contains(dataOwners(c), c.Object.UID) }

// dataOwners returns the owner of each PVC, and of each ConfigMap that records a bootstrap, restore, recovery or
// takeover. An object without an owner gives an empty UID.
func dataOwners(c *state.Cluster) []types.UID {
	var owners []types.UID
	if c.Latch != nil {
		owners = append(owners, c.Latch.Owner)
	}
	for _, r := range c.Reseeds {
		owners = append(owners, r.Owner)
	}
	for _, v := range All(c) {
		owners = append(owners, v.Owner)
	}
	return owners
}

// All returns the members' volumes and those left over from removed members or earlier bootstraps.
func All(c *state.Cluster) []state.Volume {
	all := slices.Clone(c.Leftovers.Volumes)
	for _, m := range c.Members {
		if m.Volume != nil {
			all = append(all, *m.Volume)
		}
	}
	return all
}

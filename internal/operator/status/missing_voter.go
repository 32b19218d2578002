package status

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// voterMissing reports whether the cluster has lost a voter that has not been replaced yet. A cluster that is only
// growing, after a scale-up or a restore, has lost none. The loss is read from the previous status, because the removed
// member may have left nothing else behind. Degraded shows only one failure at a time, so any Degraded status counts as
// a loss until all voters exist.
func voterMissing(c *state.Cluster) bool {
	before := c.Object.Status
	if !c.Formed() || c.VoterCount() >= c.Replicas() {
		return false
	}
	if meta.IsStatusConditionTrue(before.Conditions, v1alpha1.ConditionDegraded) {
		return true
	}
	removed := func(was v1alpha1.MemberStatus) bool {
		id, err := metadata.ParseID(ptr.Deref(was.ID, ""))
		return err == nil && was.Role == v1alpha1.RoleVoter && c.MemberByID(id) == nil
	}
	return c.Etcd.Listed && ptr.Deref(before.ClusterID, "") == metadata.FormatID(c.Latch.ClusterID) &&
		slices.ContainsFunc(before.Members, removed)
}

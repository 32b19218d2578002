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
// growing, after a scale-up or a restore, has lost none. The status remembers the loss, because nothing else of the
// removed member has to remain. Any other failure can hide a loss there, so it also counts until all voters exist.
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

package plan

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// outvoted reports whether so many voters were added by hand that these members are not a majority. etcd removes no
// member without a quorum, so only a recovery helps, unless those voters start.
func outvoted(c *state.Cluster, members []state.Member) bool {
	added := len(c.Etcd.Unmanaged)
	return !c.Etcd.Listed && !c.Etcd.Serving && added > 0 && len(members) < quorum.Majority(len(c.Members)+added)
}

// addedByHand reports whether the member with this ID is unmanaged.
func addedByHand(c *state.Cluster, id uint64) bool {
	return slices.ContainsFunc(c.Etcd.Unmanaged, func(m state.UnmanagedMember) bool { return m.ID == id })
}

// outvotedAdvice is what to do about voters that were added by hand, while there is no quorum. A member that restarts
// without a quorum serves nothing, not even a snapshot.
func outvotedAdvice(c *state.Cluster) reasons.Action {
	if !outvoted(c, c.Members) {
		return reasons.NoAction // the quorum returns with the cluster's own members
	}
	name := c.Object.Name + " -n " + c.Object.Namespace
	return reasons.SaveSnapshotWhileOutvoted.With(name)
}

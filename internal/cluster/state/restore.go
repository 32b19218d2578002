package state

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Restore is the backup that spec.restore selects. Its JSON is part of a stored format.
type Restore struct {
	// ID is a hash of the other fields, and ClusterID identifies the cluster that is replaced. Both are set when the
	// restore begins, and are stored next to this JSON.
	ID        string `json:"-"`
	ClusterID uint64 `json:"-"`
	// Asked is spec.restore at the time the restore began.
	Asked v1alpha1.RestoreSpec `json:"asked"`
	// Archive is the resolved location of the backup.
	Archive v1alpha1.ArchiveLocation `json:"archive"`
	// Lineage identifies the sequence of revisions in the archive that holds the EtcdBackup's data. Only records up to
	// format 3 have it.
	Lineage string `json:"lineage,omitempty"`
	// Adopt is set if the data comes from a running etcd instead of a backup. Then the fields above are empty.
	Adopt *TakeoverOrigin `json:"adopt,omitempty"`
}

// NeverLaunchedMembers reports whether a bootstrap has begun, but none of its members can have run.
func (c *Cluster) NeverLaunchedMembers() bool {
	return c.Latch != nil && c.Latch.NeverLaunchedMembers()
}

// IsNew reports whether the cluster has never run, and is not the empty cluster that a recovery was approved to start.
func (c *Cluster) IsNew() bool {
	return c.NeverLaunchedMembers() &&
		!slices.ContainsFunc(c.Reseeds, func(r *Reseed) bool { return r.HasReplacedOldCluster(c.Latch) })
}

// MayStartEmpty reports whether the cluster is new, and its spec lets it start without data.
func (c *Cluster) MayStartEmpty() bool {
	spec := c.Object.Spec
	return ((c.Latch == nil && len(c.Members) == 0) || (c.IsNew() && c.ActiveReseed() == nil)) &&
		spec.Adopt == nil && (spec.Restore == nil || spec.Restore.StartsIfEmpty())
}

// RestoreHasBegun reports whether the restore in spec.restore has already begun. A restore runs only once. A record
// that a deleted predecessor left behind does not count for a new cluster, which would otherwise start empty.
func (c *Cluster) RestoreHasBegun() bool {
	return slices.ContainsFunc(c.Reseeds, func(r *Reseed) bool {
		return r.RequestedBy(c.Object.Spec.Restore) && (r == c.ActiveReseed() || !c.IsNew())
	})
}

// WantsRestore reports whether spec.restore asks for a restore that has not begun.
// Invariant: ifEmpty: Start asks for nothing once the cluster may have data.
func (c *Cluster) WantsRestore() bool {
	spec := c.Object.Spec.Restore
	return spec != nil && !c.RestoreHasBegun() && (c.IsNew() || !spec.StartsIfEmpty())
}

// RestoreSelectsByRevision reports whether a restore asks for the newest state or a revision, and not for a time or a
// backup.
func RestoreSelectsByRevision(spec *v1alpha1.RestoreSpec) bool {
	return spec != nil && (spec.To == nil || (spec.To.Time == nil && spec.To.BackupName == nil))
}

// RestoresSameDataAs reports whether the record r restores the data that spec selects: the same source and the same
// target.
func (r *Reseed) RestoresSameDataAs(spec *v1alpha1.RestoreSpec) bool {
	return r.FetchesData() && spec != nil && equality.Semantic.DeepEqual(r.Restore.Asked.From, spec.From) &&
		equality.Semantic.DeepEqual(r.Restore.Asked.To, spec.To)
}

// RequestedBy reports whether spec.restore selects the data of this restore, and still has the approval (replaces) that
// the restore began with. Removing the approval cancels a restore, and an approval for another cluster ID requests the
// same data again. No other field matters.
func (r *Reseed) RequestedBy(spec *v1alpha1.RestoreSpec) bool {
	return r.RestoresSameDataAs(spec) && ptr.Equal(r.Restore.Asked.Replaces, spec.Replaces)
}

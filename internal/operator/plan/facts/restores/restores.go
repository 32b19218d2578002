// Package restores says how far a restore has come, which decides whether the running cluster is still repaired.
package restores

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Pending reports whether a restore is going to replace a cluster that has already served, but has not fetched the
// backup yet. Until then, the existing cluster is repaired and reported like any other. Only two things wait, because
// they cannot be undone and the restore makes them pointless: a change of etcd's minor version, and a recovery from a
// quorum loss.
func Pending(c *state.Cluster) bool {
	switch r := c.ActiveReseed(); {
	case !c.Formed():
		return false
	case r != nil:
		return r.FetchesData() && !r.HasDataOnNewVolume()
	default:
		return c.Restore != nil && !c.RestoreHasBegun() && IsApproved(c)
	}
}

// IsApproved reports whether spec.restore may replace this cluster's data.
// Invariant: no lock returns to a former holder, and no key with a TTL is dropped, unless the user has chosen that.
func IsApproved(c *state.Cluster) bool { return NamesCluster(c) && !NeedsLeasedKeys(c) }

// NamesCluster reports whether spec.restore.replaces names this cluster.
func NamesCluster(c *state.Cluster) bool {
	return ptr.Deref(c.Restore.Asked.Replaces, "") == metadata.FormatID(c.Latch.ClusterID)
}

// NeedsLeasedKeys reports whether clients may hold locks, and spec.restore does not say what happens to them. That does
// not depend on whether the cluster serves, or a refused restore would begin by itself in an outage.
func NeedsLeasedKeys(c *state.Cluster) bool {
	return c.Formed() && c.Object.Spec.Restore.LeasedKeys == nil
}

// Approval ends the advice "set spec.restore.replaces to".
func Approval(c *state.Cluster) string {
	id := metadata.FormatID(c.Latch.ClusterID)
	if NeedsLeasedKeys(c) {
		return id + " and leasedKeys to Drop or Restore"
	}
	return id
}

// StopsMembers reports whether a restore has its data, and so is stopping the members or has stopped them.
func StopsMembers(c *state.Cluster) bool {
	r := c.ActiveReseed()
	return r.FetchesData() && r.HasDataOnNewVolume()
}

// firstStartTime is how long the first member of a restore or takeover may take to start before the cluster counts
// as down.
const firstStartTime = time.Minute

// FirstStartCondition returns the condition reason and message for a cluster that has just switched to restored or
// copied data that is not served yet. The reason is empty for any other cluster.
func FirstStartCondition(c *state.Cluster) (reason, message string) {
	if c.Latch == nil || c.Etcd.Serving || c.Now.Sub(c.Latch.Since) >= firstStartTime {
		return "", ""
	}
	for _, r := range c.Reseeds {
		switch {
		case !r.FetchesData() || r.Finished || !r.HasReplacedOldCluster(c.Latch):
		case r.Kind() == state.KindTakeover:
			return v1alpha1.ReasonTakingOver, "the first member is starting with the source's data"
		case r.Restore.Asked.StartsIfEmpty(): // there may have been no backup
			return v1alpha1.ReasonRestoring, "the first member is starting"
		default:
			return v1alpha1.ReasonRestoring, "the first member is starting with the restored data"
		}
	}
	return "", ""
}

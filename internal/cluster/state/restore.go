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
	// Lineage is the history that holds the EtcdBackup's copy. Only earlier releases set it.
	Lineage string `json:"lineage,omitempty"`
	// Adopt is set if the data comes from a running etcd instead of a backup. Then the fields above are empty.
	Adopt *Adoption `json:"adopt,omitempty"`
}

// NeverLaunched reports whether no member of the latch's cluster can have run.
func (c *Cluster) NeverLaunched() bool {
	return c.Latch != nil && !c.Latch.Formed && len(c.Latch.Launched) == 0
}

// IsNew reports whether the cluster has never run, and is not the empty cluster that a recovery was approved to start.
func (c *Cluster) IsNew() bool {
	return c.NeverLaunched() && !slices.ContainsFunc(c.Recoveries, func(r *Recovery) bool { return r.Switched(c.Latch) })
}

// Restored reports whether the restore in spec.restore has already begun. A restore runs only once. A record that a
// deleted predecessor left behind does not count for a new cluster, which would otherwise start empty.
func (c *Cluster) Restored() bool {
	return slices.ContainsFunc(c.Recoveries, func(r *Recovery) bool {
		return r.RequestedBy(c.Object.Spec.Restore) && (r == c.Underway() || !c.IsNew())
	})
}

// WantsRestore reports whether spec.restore asks for a restore that has not begun.
// Invariant: ifEmpty: Start asks for nothing once the cluster may have data.
func (c *Cluster) WantsRestore() bool {
	spec := c.Object.Spec.Restore
	return spec != nil && !c.Restored() && (c.IsNew() || !spec.StartsIfEmpty())
}

// Restores reports whether r restores the data that spec selects: the same source and the same target.
func (r *Recovery) Restores(spec *v1alpha1.RestoreSpec) bool {
	return r.Restore != nil && spec != nil && equality.Semantic.DeepEqual(r.Restore.Asked.From, spec.From) &&
		equality.Semantic.DeepEqual(r.Restore.Asked.To, spec.To)
}

// RequestedBy reports whether spec selects r's data and gives the consent that r began with. Removing the consent
// cancels a restore, and consent for another cluster ID requests the same data again. No other field matters.
func (r *Recovery) RequestedBy(spec *v1alpha1.RestoreSpec) bool {
	return r.Restores(spec) && ptr.Equal(r.Restore.Asked.Replaces, spec.Replaces)
}

// Words are the parts of messages that differ between a recovery from a quorum loss and a restore.
type Words struct {
	// Activity is the condition reason.
	Activity string
	// Name names the operation, Begin its first step, and Fill the copying of the data.
	Name, Begin, Fill string
	// Asked says who requested it, Stop why a Pod is deleted, and Filled that the data is ready.
	Asked, Stop, Filled string
	// Edited says which changes cancel it.
	Edited string
}

var (
	// RecoveryWords describe a recovery from a quorum loss.
	RecoveryWords = Words{
		Activity: v1alpha1.ReasonRecovering, Name: "recovery", Begin: "begin the recovery from quorum loss",
		Fill: "salvage the data", Filled: "the salvaged data is ready",
		Asked: "spec.recovery approves it", Stop: "the cluster is being recovered, and its volumes are kept",
	}
	// RestoreWords describe a restore.
	RestoreWords = Words{
		Activity: v1alpha1.ReasonRestoring, Name: "restore", Begin: "begin the restore",
		Fill: "restore the data", Filled: "the restored data is ready",
		Asked: "spec.restore asks for it", Stop: "the restore replaces its data, and its volume is kept",
		Edited: "spec.restore, its EtcdArchive, spec.access or spec.version has changed",
	}
)

// Words returns the wording that fits r.
func (r *Recovery) Words() Words {
	switch {
	case r.Adopts() && r.TakeOver.Trial == nil:
		return TrialWords
	case r.Adopts():
		return TakeOverWords
	case r.Restore != nil:
		return RestoreWords
	default:
		return RecoveryWords
	}
}

// GiveUp returns the instructions for canceling r.
func (c *Cluster) GiveUp(r *Recovery) string {
	if r.Adopts() && r.TakeOver.Trial != nil {
		return "To cancel the move, remove spec.adopt.takeOver"
	}
	if r.Adopts() {
		return "Correct spec.adopt. If you remove it, the cluster starts empty"
	}
	if r.Restore != nil && !c.Formed() {
		return "Correct spec.restore. If you remove it, the cluster starts empty"
	}
	if r.Restore != nil {
		return "Correct spec.restore, or remove it to cancel the restore"
	}
	return "To cancel the recovery, remove spec.recovery and delete the ConfigMap " + r.Object
}

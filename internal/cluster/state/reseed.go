package state

import "k8s.io/apimachinery/pkg/types"

// Reseed is the record of a restore, a recovery or a takeover. All three work alike: a Pod copies data to a new volume,
// and the latch ConfigMap switches to a new cluster that starts on it. Its stored record and its steps are named after
// the recovery.
type Reseed struct {
	// UID and ResourceVersion identify the ConfigMap that holds the record, and Object is its name.
	UID             types.UID
	ResourceVersion string
	Object          string
	// Owner is the EtcdCluster that the record is deleted with; empty if it is kept.
	Owner types.UID
	// Loss is the quorum loss that the user agreed to recover from. It is zero for a restore.
	Loss QuorumLoss
	// Restore is the backup that the new cluster starts from. It is nil for a recovery from a quorum loss.
	Restore *Restore
	// Confirmed are the missing members that the user has confirmed will never come back.
	Confirmed []string
	// From is the token of the lost cluster, and To is the token of the cluster that replaces it.
	From, To string
	// Generation and Size describe the new cluster's bootstrap, as in Latch, and Version is its etcd version.
	Generation int64
	Size       int
	Version    string
	// VersionFromData reports whether Version was chosen after the backup's minor version had been read.
	VersionFromData bool
	// PeerScheme is "http" or "https" for the new cluster's peer URLs. Its IDs derive from them, so a later edit of
	// spec.tls.mode must not change them. It is empty in records up to format 3, which follow the spec.
	PeerScheme string
	// Finished reports whether the new cluster serves.
	Finished bool
	// Takeover is the progress of a restore that takes over a running etcd.
	Takeover Takeover

	// Volume is the new cluster's first PVC, to which the data is copied; nil when there is none yet.
	Volume *Volume
	// SeedPod is the Pod that copies the data to Volume; nil when there is none.
	SeedPod *SeedPod
	// Former are the lost cluster's volumes that are not yet marked as kept, after the latch ConfigMap has switched to the
	// new cluster.
	Former []Volume
	// Strays are Pods that still run on the lost cluster's volumes. They were started by an operator process that had not
	// seen the recovery yet.
	Strays []Pod
}

// Empty reports whether the new cluster starts without data.
func (r *Reseed) Empty() bool { return r.Kind() == KindQuorumLoss && r.Loss.ChosenSource() == nil }

// ID identifies the quorum loss or the restore.
func (r *Reseed) ID() string {
	if r.FetchesData() {
		return r.Restore.ID
	}
	return r.Loss.ID
}

// HasVolume reports whether the new cluster has a volume that a Pod can use: its PVC is not being deleted, and has not
// lost its PersistentVolume.
func (r *Reseed) HasVolume() bool { return r.Volume != nil && r.Volume.WhyUnusable() == "" }

// HasDataOnNewVolume reports whether the data is on the new volume and recorded there.
// Invariant: nothing stops or switches for data on a volume that no member can start on.
func (r *Reseed) HasDataOnNewVolume() bool { return r.HasVolume() && r.Volume.Started }

// OversizedDatabaseBytes is the size of the database if the Pod that copies the data has found that it needs a larger
// volume, and otherwise 0.
func (r *Reseed) OversizedDatabaseBytes() int64 {
	if r.SeedPod == nil || r.SeedPod.Report == nil {
		return 0
	}
	return r.SeedPod.Report.Outgrown
}

// HasReplacedOldCluster reports whether the latch ConfigMap belongs to the new cluster. The numbers of the bootstrap
// attempts are not compared, because the bootstrap of an empty cluster may have been restarted.
func (r *Reseed) HasReplacedOldCluster(l *Latch) bool {
	return l != nil && BaseToken(l.Token) == BaseToken(r.To)
}

// ActiveReseed returns the restore, recovery or takeover whose new cluster has not replaced the former one yet; nil if
// there is none.
func (c *Cluster) ActiveReseed() *Reseed {
	for _, r := range c.Reseeds {
		if c.Latch != nil && r.From == c.Latch.Token && !c.IsReseedAbandoned(r) {
			return r
		}
	}
	return nil
}

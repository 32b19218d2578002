package state

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

// QuorumLoss is the proof that a majority of the voters has permanently lost its data, and what remains to recover
// from.
type QuorumLoss struct {
	// ID is a hash of ClusterID, the evidence and the source, so that approving one plan does not approve another.
	ID        string `json:"id"`
	ClusterID uint64 `json:"clusterID"`
	// Survivors are the members that still have their data, in the order of their slots.
	Survivors []Survivor `json:"survivors,omitempty"`
	// Missing are the voters whose data is gone or cannot be read.
	Missing []Missing `json:"missing"`
	// Chosen is the ID of the survivor whose data is used; 0 if the source is no survivor.
	Chosen uint64 `json:"chosen,omitempty"`
	// Sources are all places that may hold data, best first, and Source is the name of the one that is used. It is empty
	// if none is proposed. Earlier releases recorded neither.
	Sources []DataSource `json:"sources,omitempty"`
	Source  string       `json:"source,omitempty"`
	// AnyVolume means that the user approved the best of the rebound volumes before they could be read.
	AnyVolume bool `json:"anyVolume,omitempty"`
	// DropLeasedKeys is spec.recovery.leasedKeys at the time of the consent.
	DropLeasedKeys bool `json:"dropLeasedKeys,omitempty"`
	// InsteadOf is the Recovery.To of an attempt with another source, which this one ends.
	InsteadOf string `json:"insteadOf,omitempty"`
	// Uninspected means that the members still run on rebound volumes, so the newest log is not known yet. No recovery
	// begins from such a loss.
	Uninspected bool `json:"-"`
}

// Empty reports whether the new cluster starts without data.
func (r *Recovery) Empty() bool { return r.Kind() == KindQuorumLoss && r.Loss.ChosenSource() == nil }

// ID identifies the quorum loss or the restore.
func (r *Recovery) ID() string {
	if r.FetchesData() {
		return r.Restore.ID
	}
	return r.Loss.ID
}

// Survivor is a member that still has its data.
type Survivor struct {
	Name     string `json:"name"`
	MemberID uint64 `json:"memberID"`
	// Volume is its PVC, and PersistentVolume is what the PVC is bound to.
	Volume           string    `json:"volume"`
	VolumeUID        types.UID `json:"volumeUID"`
	PersistentVolume string    `json:"persistentVolume,omitempty"`
	// Version of etcd that can read it.
	Version   string `json:"version"`
	LastTerm  uint64 `json:"lastTerm"`
	LastIndex uint64 `json:"lastIndex"`
	Commit    uint64 `json:"commit"`
	// Rebound reports whether the data came back on another PersistentVolume.
	Rebound bool `json:"rebound,omitempty"`
	// Unstartable means that the data can be salvaged, but its member cannot run on it.
	Unstartable bool `json:"unstartable,omitempty"`
}

// Missing is a voter that has lost its data.
type Missing struct {
	// Name of the member, or its ID when the name is not known.
	Name     string `json:"name"`
	MemberID uint64 `json:"memberID"`
	// Node on which it last ran; empty when that is not known.
	Node string `json:"node,omitempty"`
	// Fenced reports whether the node no longer exists or is out of service, so that the member cannot run there.
	Fenced bool `json:"fenced,omitempty"`
	// Volume is a PVC that exists but is unusable. It is empty if there is none, or if only the PVC remains and its volume
	// may come back.
	Volume string `json:"volume,omitempty"`
	// NoNode reports whether the volume exists, but no node to which it can be attached.
	NoNode bool `json:"noNode,omitempty"`
	// Inspected means that an inspection found the volume unusable. Its etcd may respond all the same.
	Inspected bool `json:"inspected,omitempty"`
	// Why its data counts as lost, as a part of a sentence.
	Why string `json:"why"`
}

// Rebound reports whether the data of any survivor came back on another PersistentVolume.
func (l QuorumLoss) Rebound() bool {
	return slices.ContainsFunc(l.Survivors, func(s Survivor) bool { return s.Rebound })
}

// ChosenSurvivor is the survivor whose data is used; nil if no data remains.
func (l QuorumLoss) ChosenSurvivor() *Survivor {
	i := slices.IndexFunc(l.Survivors, func(s Survivor) bool { return s.MemberID == l.Chosen })
	if i < 0 {
		return nil
	}
	return &l.Survivors[i]
}

// Inspection is a Pod that reads, or has read, the data on a volume or in an archive.
type Inspection struct {
	Pod       string
	UID       types.UID
	Volume    string
	VolumeUID types.UID
	// Confirms is the token of the new cluster (Recovery.To) if the inspection ran after all Pods of the lost cluster had
	// stopped; empty otherwise.
	Confirms string
	// Revisions are those at which it was asked for additional hashes.
	Revisions []int64
	// At is when it finished; zero until then.
	At time.Time
	// Report is what it read; nil until it has succeeded.
	Report      *DataReport
	Terminating bool
	// Orphaned reports whether no EtcdCluster owns it. It would then outlive the EtcdCluster, and keep its volume from
	// being deleted.
	Orphaned bool
	// Created is when Kubernetes accepted it. Finished reports whether its containers have terminated and will not be
	// restarted.
	Created  time.Time
	Finished bool
	// Spec identifies the spec that the Pod was created from.
	Spec string
	// Waiting is why there is no report yet, as Kubernetes reports it.
	Waiting string
	// Uncreated is the same as in a Salvage.
	Uncreated bool
	// Problem is the same as Pod.Problem.
	Problem *reasons.Problem
}

// Recovery records that a new cluster replaces the current one, and the progress. Kind says why.
type Recovery struct {
	// UID and ResourceVersion of the object that holds the record.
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
	// Generation and Size of the new cluster's bootstrap; Version of its etcd.
	Generation int64
	Size       int
	Version    string
	// PeerScheme is "http" or "https" for the new cluster's peer URLs. Its IDs derive from them, so a later edit of
	// spec.tls.mode must not change them. It is empty in records of earlier releases, which follow the spec.
	PeerScheme string
	// Finished reports whether the new cluster serves.
	Finished bool
	// Takeover is the progress of a restore that takes over a running etcd.
	Takeover Takeover

	// Volume of the new cluster, onto which the data is salvaged; nil when there is none yet.
	Volume *Volume
	// Salvage is the Pod that does it; nil when there is none.
	Salvage *Salvage
	// Former are the lost cluster's volumes that are not yet marked as kept, after the latch has switched to the new
	// cluster.
	Former []Volume
	// Strays are Pods on the lost cluster's volumes. An operator that had not seen the recovery yet started them.
	Strays []Pod
}

// Salvage is the Pod that copies the data of the lost cluster to the volume of the new one.
type Salvage struct {
	Pod         string
	UID         types.UID
	Terminating bool
	// Created and Finished are the same as in an Inspection.
	Created  time.Time
	Finished bool
	// Spec identifies the spec that the Pod was created from.
	Spec string
	// Authentication is the jobs.InitialAuthentication that it gives the database.
	Authentication string
	// Report is what it has done; nil until it has succeeded.
	Report *SalvageReport
	// Ended is when it succeeded, Node where it runs, and IP its address.
	Ended    time.Time
	Node, IP string
	// Waiting is why it has not succeeded yet, as Kubernetes or the last attempt reports it.
	Waiting string
	// Uncreated means that the kubelet has not created its containers yet, and does not say why.
	Uncreated bool
	// Failure is the error of the last attempt. It stays set while the next attempt runs.
	Failure string
	// Refused reports whether that attempt exited with ExitRefused.
	Refused bool
	// Problem is the same as Pod.Problem.
	Problem *reasons.Problem
}

// HasVolume reports whether the new cluster has a volume that a Pod can use: its PVC is not being deleted, and has not
// lost its PersistentVolume.
func (r *Recovery) HasVolume() bool { return r.Volume != nil && r.Volume.Vanishing() == "" }

// Seeded reports whether the data is on the new volume and recorded there.
// Invariant: nothing stops or switches for data on a volume that no member can start on.
func (r *Recovery) Seeded() bool { return r.HasVolume() && r.Volume.Started }

// Switched reports whether the latch belongs to the new cluster. Generations are not compared, because the bootstrap of
// an empty cluster may have been restarted.
func (r *Recovery) Switched(l *Latch) bool { return l != nil && Lineage(l.Token) == Lineage(r.To) }

// Underway is the recovery whose new cluster has not replaced the lost one yet; nil if there is none.
func (c *Cluster) Underway() *Recovery {
	for _, r := range c.Recoveries {
		if c.Latch != nil && r.From == c.Latch.Token && !c.Abandoned(r) {
			return r
		}
	}
	return nil
}

// OnlyAddedByHand reports whether all missing voters were added by hand, so that the cluster's own members have their
// data.
func (l QuorumLoss) OnlyAddedByHand() bool {
	own := func(m Missing) bool { return m.Why != reasons.AddedByHand }
	return len(l.Missing) > 0 && !slices.ContainsFunc(l.Missing, own)
}

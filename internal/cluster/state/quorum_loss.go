package state

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

// QuorumLoss is the proof that a majority of the voters has permanently lost its data, and what remains to recover
// from.
type QuorumLoss struct {
	// ID is a hash of ClusterID, the evidence of the loss and the chosen source of the data, so that approving one plan
	// does not approve another.
	ID        string `json:"id"`
	ClusterID uint64 `json:"clusterID"`
	// Survivors are the members that still have their data, ordered by the number in their names.
	Survivors []Survivor `json:"survivors,omitempty"`
	// Missing are the voters whose data is gone or cannot be read.
	Missing []MissingVoter `json:"missing"`
	// Chosen is the ID of the survivor whose data is used; 0 if the data comes from an archive or a retained PVC, or if
	// there is none.
	Chosen uint64 `json:"chosen,omitempty"`
	// Sources are all places that may hold data, best first, and Source is the name of the one that is used. It is empty
	// if none is proposed. Records up to format 6 have neither.
	Sources []DataSource `json:"sources,omitempty"`
	Source  string       `json:"source,omitempty"`
	// AnyVolume means that the user approved the best of the volumes that a backup tool has restored
	// (Volume.IsReboundToOtherPV), before they could be read.
	AnyVolume bool `json:"anyVolume,omitempty"`
	// DropLeasedKeys is spec.recovery.leasedKeys at the time of the approval.
	DropLeasedKeys bool `json:"dropLeasedKeys,omitempty"`
	// InsteadOf identifies an earlier recovery from another source, which this recovery cancels, by its Reseed.To.
	InsteadOf string `json:"insteadOf,omitempty"`
	// Uninspected means that the members still run on PVCs that a backup tool has bound to other PersistentVolumes, so the
	// newest log is not known yet. No recovery begins until the volumes have been inspected.
	Uninspected bool `json:"-"`
}

// Survivor is a member that still has its data.
type Survivor struct {
	Name     string `json:"name"`
	MemberID uint64 `json:"memberID"`
	// Volume is the member's PVC, and PersistentVolume is what the PVC is bound to.
	Volume           string    `json:"volume"`
	VolumeUID        types.UID `json:"volumeUID"`
	PersistentVolume string    `json:"persistentVolume,omitempty"`
	// Version is the etcd version that can read the data.
	Version   string `json:"version"`
	LastTerm  uint64 `json:"lastTerm"`
	LastIndex uint64 `json:"lastIndex"`
	Commit    uint64 `json:"commit"`
	// Rebound reports whether the data came back on another PersistentVolume.
	Rebound bool `json:"rebound,omitempty"`
	// Unstartable means that a recovery can read the data, but its member cannot run on it.
	Unstartable bool `json:"unstartable,omitempty"`
}

// MissingVoter is a voter that has lost its data.
type MissingVoter struct {
	// Name of the member, or its ID when the name is not known.
	Name     string `json:"name"`
	MemberID uint64 `json:"memberID"`
	// Node is where the member last ran; empty when that is not known.
	Node string `json:"node,omitempty"`
	// NodeDown reports whether the node no longer exists or is out of service, so that the member cannot run there.
	NodeDown bool `json:"fenced,omitempty"`
	// Volume is a PVC that exists but is unusable. It is empty if there is none, or if only the PVC remains and its volume
	// may come back.
	Volume string `json:"volume,omitempty"`
	// NoNode reports whether the volume exists, but no node to which it can be attached.
	NoNode bool `json:"noNode,omitempty"`
	// Inspected means that an inspection found the volume unusable. Its etcd may respond all the same.
	Inspected bool `json:"inspected,omitempty"`
	// Why says why the member's data counts as lost, as a part of a sentence.
	Why string `json:"why"`
}

// HasSurvivorOnOtherPV reports whether the data of any survivor came back on another PersistentVolume.
func (l QuorumLoss) HasSurvivorOnOtherPV() bool {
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

// AllMissingWereAddedByHand reports whether all missing voters were added by hand, so that the cluster's own members
// have their data.
func (l QuorumLoss) AllMissingWereAddedByHand() bool {
	own := func(m MissingVoter) bool { return m.Why != reasons.AddedByHand }
	return len(l.Missing) > 0 && !slices.ContainsFunc(l.Missing, own)
}

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// RecoverySpec approves disaster recovery after a majority of members have lost their data. It applies once, and only
// to the quorum loss that it identifies.
type RecoverySpec struct {
	// quorumLossID is the value of status.quorumLoss.id. Setting it approves the plan shown there. To recover from
	// another source, use its id in status.quorumLoss.sources.
	// +required
	// +kubebuilder:validation:MinLength=16
	// +kubebuilder:validation:MaxLength=16
	// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9a-f]{16}$')",message="quorumLossID must be copied from status.quorumLoss.id: 16 lower-case hexadecimal digits"
	QuorumLossID string `json:"quorumLossID,omitempty"`

	// confirmMissing lists the members in status.quorumLoss.missing that are not fenced. List a member only after you
	// have made sure that it can never run again.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=63
	ConfirmMissing []string `json:"confirmMissing,omitempty"`

	// leasedKeys is what happens to keys that have a lease, such as locks and leader keys. Restore, the default, keeps
	// them, which can return a lock to a former holder if the source lacks the last writes. Drop leaves them out, as if
	// all leases had expired.
	// +optional
	LeasedKeys *LeasedKeys `json:"leasedKeys,omitempty"`
}

// DropsLeasedKeys reports whether leasedKeys is Drop. The receiver may be nil.
func (s *RecoverySpec) DropsLeasedKeys() bool {
	return s != nil && s.LeasedKeys != nil && *s.LeasedKeys == LeasedKeysDrop
}

// QuorumLossStatus describes a permanent loss of quorum and the proposed recovery.
type QuorumLossStatus struct {
	// id identifies this quorum loss. Copy it to spec.recovery.quorumLossID to approve the plan. It changes whenever
	// the evidence changes. If no source is proposed, use the id of one of the sources instead.
	// +required
	// +kubebuilder:validation:MinLength=16
	// +kubebuilder:validation:MaxLength=16
	ID string `json:"id,omitempty"`

	// source is the name of the source that the plan uses. Unset if the operator proposes none.
	// +optional
	Source *string `json:"source,omitempty"`

	// sources lists the volumes and archives that may hold the cluster's data, best first.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	Sources []RecoverySource `json:"sources,omitempty"`

	// survivors lists the members that still have their data, with the position of their write-ahead logs.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	Survivors []SurvivorStatus `json:"survivors,omitempty"`

	// missing lists the voters that have lost their data.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	Missing []MissingStatus `json:"missing,omitempty"`

	// rebound is true if data came back on other PersistentVolumes, for example from Velero or CSI snapshots. While
	// restored members still serve, survivors and chosen are not set: the logs are compared after you agree.
	// +optional
	Rebound *bool `json:"rebound,omitempty"`

	// chosen is the survivor from which the cluster is rebuilt. Unset if the source is not a survivor.
	// +optional
	Chosen *string `json:"chosen,omitempty"`

	// plan lists the steps that the operator takes once you approve.
	// +required
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=1024
	Plan []string `json:"plan,omitempty"`

	// mayBeLost describes the data that may be lost.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	MayBeLost string `json:"mayBeLost,omitempty"`

	// recovering is true while the approved plan is running.
	// +optional
	Recovering *bool `json:"recovering,omitempty"`
}

// RecoverySource is a volume or an archive that may hold the cluster's data.
type RecoverySource struct {
	// name is the name of a member, the name of a PVC that belongs to no member, archive/NAME, or "empty" for a start
	// without data.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name,omitempty"`

	// state is the result of the inspection. Only a Good source is proposed. A Disputed one differs from another, and
	// nothing shows which is right. A Contradicted one is wrong according to a witness. Unknown means that it could not
	// be read, and Failed that a recovery from it has failed.
	// +required
	State SourceState `json:"state,omitempty"`

	// id approves a recovery from this source when copied to spec.recovery.quorumLossID. Unset if it cannot be used.
	// +optional
	ID *string `json:"id,omitempty"`

	// revision is the last etcd revision that it holds.
	// +optional
	Revision *int64 `json:"revision,omitempty"`

	// time is when the cluster was last known to be at that revision. Only an archive records it.
	// +optional
	Time *metav1.Time `json:"time,omitempty"`

	// keys is the number of keys at that revision.
	// +optional
	Keys *int64 `json:"keys,omitempty"`

	// leasedKeys is how many of them have a lease.
	// +optional
	LeasedKeys *int64 `json:"leasedKeys,omitempty"`

	// checked names the independent witnesses that its keys were compared with, or is "not checked".
	// +optional
	Checked *string `json:"checked,omitempty"`

	// loses describes what a recovery from this source gives up.
	// +optional
	Loses *string `json:"loses,omitempty"`

	// reason explains why it cannot be used, or what else to know before choosing it.
	// +optional
	Reason *string `json:"reason,omitempty"`
}

// SourceState is what an inspection found in a RecoverySource.
// +kubebuilder:validation:Enum=Good;Disputed;Contradicted;Damaged;Empty;Unknown;Failed
type SourceState string

// The states of a RecoverySource.
const (
	SourceGood         SourceState = "Good"
	SourceDisputed     SourceState = "Disputed"
	SourceContradicted SourceState = "Contradicted"
	SourceDamaged      SourceState = "Damaged"
	SourceEmpty        SourceState = "Empty"
	SourceUnknown      SourceState = "Unknown"
	SourceFailed       SourceState = "Failed"
)

// SurvivorStatus is a member that still has its data.
type SurvivorStatus struct {
	// name is the name of the member.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name,omitempty"`

	// memberID is etcd's member ID in hexadecimal.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=16
	MemberID string `json:"memberID,omitempty"`

	// volume is its PersistentVolumeClaim.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Volume string `json:"volume,omitempty"`

	// term is the Raft term of the last entry in its log.
	// +required
	Term *int64 `json:"term,omitempty"`

	// index is the Raft index of the last entry in its log.
	// +required
	Index *int64 `json:"index,omitempty"`

	// committed is the highest index that this member knows to be committed.
	// +required
	Committed *int64 `json:"committed,omitempty"`
}

// MissingStatus is a voter that has lost its data.
type MissingStatus struct {
	// name is the name of the member, or its ID if the name is unknown.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name,omitempty"`

	// memberID is etcd's member ID in hexadecimal.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=16
	MemberID string `json:"memberID,omitempty"`

	// node is the node on which it last ran, if known.
	// +optional
	Node *string `json:"node,omitempty"`

	// fenced is true if the node is deleted or out of service, so the member cannot run again. If false, you must list
	// the member in spec.recovery.confirmMissing.
	// +required
	Fenced *bool `json:"fenced,omitempty"`

	// reason explains why its data is considered lost.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Reason string `json:"reason,omitempty"`
}

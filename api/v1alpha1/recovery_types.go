package v1alpha1

// RecoverySpec approves disaster recovery after a majority of members have lost their data. It applies once, and only
// to the quorum loss that it identifies.
type RecoverySpec struct {
	// quorumLossID is the value of status.quorumLoss.id. Setting it approves the plan shown there.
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
}

// QuorumLossStatus describes a permanent loss of quorum and the proposed recovery.
type QuorumLossStatus struct {
	// id identifies this quorum loss. Copy it to spec.recovery.quorumLossID to approve the plan. It changes whenever
	// the evidence changes.
	// +required
	// +kubebuilder:validation:MinLength=16
	// +kubebuilder:validation:MaxLength=16
	ID string `json:"id,omitempty"`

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

	// chosen is the survivor with the newest log, from which the cluster is rebuilt. Unset if no data is left.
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

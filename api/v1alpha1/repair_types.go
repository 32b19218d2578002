package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// RepairMode selects whether lost members are replaced automatically.
// +kubebuilder:validation:Enum=Automatic;Manual
type RepairMode string

const (
	// RepairAutomatic replaces lost members automatically.
	RepairAutomatic RepairMode = "Automatic"
	// RepairManual only reports lost members. You request the replacement with an annotation.
	RepairManual RepairMode = "Manual"
)

// RepairSpec configures the response to lost and slow members.
type RepairSpec struct {
	// mode selects whether lost members are replaced automatically. Defaults to Automatic. With Manual, the status
	// reports the member and shows the command to replace it, which sets the annotation quorate.dev/replace-member to
	// the member's ID. Manual also stops the restarts of hung and slow members, and those that end withdrawn watches.
	// +optional
	Mode *RepairMode `json:"mode,omitempty"`

	// after is how long a member's node can be NotReady, or the member can crash on its own data, before it is
	// considered lost. Defaults to 5m, or to 30m if the node was cordoned, its zone is down, or no other node is free.
	// A member whose volume was deleted or wiped is lost immediately.
	// +optional
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="after must be a duration such as 5m, 1h30m or 0s"
	After *metav1.Duration `json:"after,omitempty"`

	// slowMembers selects the response to a member that is far slower than the others. Defaults to Avoid, which
	// transfers leadership, takes the member out of the Services, and restarts it once to close its client connections.
	// Report only names it in the status, as does mode Manual.
	// +optional
	SlowMembers *SlowMemberPolicy `json:"slowMembers,omitempty"`
}

// Annotations on an EtcdCluster that request an action.
const (
	// AnnotationReplaceMember requests the replacement of a member. Its value is an ID from status.members. If the
	// member is healthy, its replacement is added first.
	AnnotationReplaceMember = "quorate.dev/replace-member"
	// AnnotationPreferredLeader names the member that should be the leader while all members are healthy.
	AnnotationPreferredLeader = "quorate.dev/preferred-leader"
)

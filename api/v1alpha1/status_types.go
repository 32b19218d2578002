package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// EtcdClusterStatus is the cluster as it was last observed. Values that change all the time are metrics instead.
type EtcdClusterStatus struct {
	// conditions are ActionRequired, Ready, Available, Progressing, Degraded and, with TLS, CertificatesValid.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +patchStrategy=merge
	// +patchMergeKey=type
	// +kubebuilder:validation:MaxItems=16
	Conditions []metav1.Condition `json:"conditions,omitempty" patchStrategy:"merge" patchMergeKey:"type" protobuf:"bytes,1,rep,name=conditions"` //nolint:lll // tags as the API linter wants them

	// observedGeneration is the metadata.generation that this status belongs to.
	// +optional
	ObservedGeneration *int64 `json:"observedGeneration,omitempty"`

	// replicas is the number of voting members that etcd lists.
	// +optional
	Replicas *int32 `json:"replicas,omitempty"`

	// readyReplicas is the number of voting members that are proven healthy.
	// +optional
	ReadyReplicas *int32 `json:"readyReplicas,omitempty"`

	// selector selects the member Pods (for the scale subresource).
	// +optional
	Selector *string `json:"selector,omitempty"`

	// clusterID is etcd's cluster ID in hexadecimal. It does not change once the cluster has formed.
	// +optional
	ClusterID *string `json:"clusterID,omitempty"`

	// version is the lowest etcd version that a member runs, or the version to start with before the first one runs.
	// +optional
	Version *string `json:"version,omitempty"`

	// leader is the name of the member that leads. Not set when there is no leader.
	// +optional
	Leader *string `json:"leader,omitempty"`

	// endpoints are the client URLs of the voting members. They stay the same when a member is replaced.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Endpoints []string `json:"endpoints,omitempty"`

	// quorum says how many more members may fail before the cluster stops serving.
	// +optional
	Quorum *QuorumStatus `json:"quorum,omitempty"`

	// quorumLoss is set when a majority of the voters has lost its data for good. It shows what is left and what you can
	// do.
	// +optional
	QuorumLoss *QuorumLossStatus `json:"quorumLoss,omitempty"`

	// tls names the Secret for clients and says when certificates expire. Not set in mode Disabled.
	// +optional
	TLS *TLSStatus `json:"tls,omitempty"`

	// authentication is Enabled while the operator keeps etcd's authentication on. Otherwise it is not set.
	// +optional
	Authentication *Authentication `json:"authentication,omitempty"`

	// members are the members that etcd lists, and those that are being started.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	Members []MemberStatus `json:"members,omitempty"`

	// waits are the things that are wrong, first those that a person has to end. ActionRequired sums them up.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Waits []Wait `json:"waits,omitempty"`

	// recent is what happened last, the newest first: steps that were done, and conditions that changed. Kubernetes
	// forgets its events after an hour. Each sentence appears here once, with the time when it was last true.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=20
	Recent []Happening `json:"recent,omitempty"`
}

// Wait is something that is wrong.
type Wait struct {
	// reason is one word for the cause, such as ImageNotFound.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	Reason string `json:"reason,omitempty"`

	// message says what is wrong.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=2048
	Message string `json:"message,omitempty"`

	// action is what a person can do about it. Not set when the message says that.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Action *string `json:"action,omitempty"`

	// members that wait for its end. Not set when it concerns everything.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=63
	Members []string `json:"members,omitempty"`

	// since is when it began.
	// +required
	Since *metav1.Time `json:"since,omitempty"`

	// actionRequired is true when only a person can end it. Not set while it may still end by itself.
	// +optional
	ActionRequired *bool `json:"actionRequired,omitempty"`
}

// Happening is something that happened to the cluster. There was an event with the same words.
type Happening struct {
	// time at which it happened.
	// +required
	Time *metav1.Time `json:"time,omitempty"`

	// reason is one word for what happened, as in conditions.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	Reason string `json:"reason,omitempty"`

	// message says what happened.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Message string `json:"message,omitempty"`
}

// QuorumStatus says how many more members may fail before the cluster stops serving.
type QuorumStatus struct {
	// voters is the number of voting members.
	// +required
	Voters *int32 `json:"voters,omitempty"`

	// healthy is the number of voters that are proven healthy.
	// +required
	Healthy *int32 `json:"healthy,omitempty"`

	// required is the number of healthy voters that a majority needs.
	// +required
	Required *int32 `json:"required,omitempty"`

	// failureTolerance is the number of healthy voters that may fail before the majority is lost.
	// +required
	FailureTolerance *int32 `json:"failureTolerance,omitempty"`

	// summary is "healthy/voters", for example "3/3".
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=16
	Summary string `json:"summary,omitempty"`
}

// MemberRole is the role of a member in raft.
// +kubebuilder:validation:Enum=Voter;Learner;Starting
type MemberRole string

const (
	// RoleVoter is a member that votes.
	RoleVoter MemberRole = "Voter"
	// RoleLearner is a member that receives the log but does not vote yet.
	RoleLearner MemberRole = "Learner"
	// RoleStarting is a member of a cluster that has no quorum yet.
	RoleStarting MemberRole = "Starting"
)

// MemberHealth says whether a member serves, as far as that is known.
// +kubebuilder:validation:Enum=Healthy;Unhealthy;Unknown
type MemberHealth string

const (
	// HealthHealthy is a member that answered as itself, follows the leader and has applied its log.
	HealthHealthy MemberHealth = "Healthy"
	// HealthUnhealthy is a member that does not serve.
	HealthUnhealthy MemberHealth = "Unhealthy"
	// HealthUnknown is a member that the operator cannot reach although its Pod is ready. It is never removed for that.
	HealthUnknown MemberHealth = "Unknown"
)

// MemberStatus is one member.
type MemberStatus struct {
	// name of the member and of its Pod.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name,omitempty"`

	// id is etcd's member ID in hexadecimal.
	// +optional
	ID *string `json:"id,omitempty"`

	// role is Voter, Learner or Starting.
	// +required
	Role MemberRole `json:"role,omitempty"`

	// health is Healthy, Unhealthy or Unknown.
	// +required
	Health MemberHealth `json:"health,omitempty"`

	// version of etcd that the member runs, or is started with.
	// +optional
	Version *string `json:"version,omitempty"`

	// node on which the Pod runs.
	// +optional
	Node *string `json:"node,omitempty"`

	// volume is the PersistentVolumeClaim of the member.
	// +optional
	Volume *string `json:"volume,omitempty"`

	// message says why the member is not healthy.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Message *string `json:"message,omitempty"`
}

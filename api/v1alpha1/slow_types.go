package v1alpha1

// SlowMemberPolicy selects the response to a slow member.
// +kubebuilder:validation:Enum=Avoid;Report
type SlowMemberPolicy string

const (
	// SlowMembersAvoid keeps leadership and clients away from a slow member.
	SlowMembersAvoid SlowMemberPolicy = "Avoid"
	// SlowMembersReport only reports a slow member.
	SlowMembersReport SlowMemberPolicy = "Report"
)

// SlowCause is what makes a member slow.
// +kubebuilder:validation:Enum=Disk;Network;CPU;Unknown
type SlowCause string

const (
	// SlowDisk means that its disk takes long to write, or hangs.
	SlowDisk SlowCause = "Disk"
	// SlowNetwork means that it is cut off from the leader, or that its link or its node delays every request.
	SlowNetwork SlowCause = "Network"
	// SlowCPU means that it is throttled at its CPU limit, or busy with requests.
	SlowCPU SlowCause = "CPU"
	// SlowUnknown means that its metrics show none of the other causes, or cannot be read.
	SlowUnknown SlowCause = "Unknown"
)

// SlowStatus describes a slow member.
type SlowStatus struct {
	// cause is Disk, Network, CPU or Unknown.
	// +optional
	Cause *SlowCause `json:"cause,omitempty"`

	// message has the measurements that showed the member to be slow. They are not kept up to date.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Message *string `json:"message,omitempty"`

	// avoided is true while the member is out of the client Service and its own Service.
	// +optional
	Avoided *bool `json:"avoided,omitempty"`

	// episodes counts how often the member has become slower than the others, without six normal hours in between. It is
	// absent if the whole cluster is slow.
	// +optional
	// +kubebuilder:validation:Minimum=1
	Episodes *int32 `json:"episodes,omitempty"`
}

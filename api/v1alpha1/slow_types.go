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
// +kubebuilder:validation:Enum=Disk;Network;CPU
type SlowCause string

const (
	// SlowDisk means that its disk takes long to write.
	SlowDisk SlowCause = "Disk"
	// SlowNetwork means that requests from its peers take long.
	SlowNetwork SlowCause = "Network"
	// SlowCPU means that it is throttled at its CPU limit.
	SlowCPU SlowCause = "CPU"
)

// SlowStatus describes a slow member.
type SlowStatus struct {
	// cause is Disk, Network or CPU.
	// +optional
	Cause *SlowCause `json:"cause,omitempty"`

	// message has the measurements that showed the member to be slow. They are not kept up to date.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Message *string `json:"message,omitempty"`

	// avoided is true while the member is out of the client Service and its own Service.
	// +optional
	Avoided *bool `json:"avoided,omitempty"`
}

package state

import "k8s.io/apimachinery/pkg/types"

// Leftovers are objects that belong to no member.
type Leftovers struct {
	// Pods of removed members and of earlier bootstrap attempts.
	Pods []Pod
	// Volumes of removed members and of earlier bootstrap attempts. They are never started again.
	Volumes []Volume
	// Foreign are objects that carry the cluster's label or name but belong to something else, such as a predecessor with
	// the same name that is being deleted. The operator never uses them, and waits until they are deleted.
	Foreign []ForeignObject
	// Copies are Pods that a backup tool has copied here from the members of a cluster in another namespace.
	Copies []CopiedPod
}

// CopiedPod is a member's Pod that a tool has restored into another namespace.
type CopiedPod struct {
	Name string
	UID  types.UID
	// From is the namespace of the original Pod.
	From        string
	Terminating bool
	// Initializing reports whether an init container has yet to finish. Velero restores files meanwhile.
	Initializing bool
}

// ForeignObject carries the cluster's label or name, but the cluster does not use the object.
type ForeignObject struct {
	Kind string
	Name string
	// Problem says what is wrong with one of the cluster's own objects; empty if the object belongs to something else.
	Problem string
}

func (o ForeignObject) String() string {
	if o.Problem == "" {
		return o.Kind + " " + o.Name
	}
	return o.Kind + " " + o.Name + " (" + o.Problem + ")"
}

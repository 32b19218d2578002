package fault

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/chaos/cluster"
)

// Role names a member by what it is when the fault begins.
type Role string

// The roles.
const (
	Leader   Role = "the leader"
	Follower Role = "a follower"
	// Newest has the youngest Pod: it is often a learner, or has just restarted.
	Newest Role = "the newest"
	// Remote does not share a node with the leading operator.
	Remote Role = "a member on another node than the operator"
)

// find returns a running Pod with the role, or nil.
func (r Role) find(c *cluster.Cluster) *corev1.Pod {
	look := c.Look()
	var newest *corev1.Pod
	for _, pod := range c.Objects().Pods.Items {
		switch m := look.Member(pod.Name); {
		case pod.DeletionTimestamp != nil || pod.Status.Phase != corev1.PodRunning:
		case r == Leader && m.Leads, r == Follower && m.Serves && !m.Leads,
			r == Remote && pod.Spec.NodeName != c.Objects().OperatorNode:
			return pod.DeepCopy()
		case r == Newest && (newest == nil || !pod.CreationTimestamp.Before(&newest.CreationTimestamp)):
			newest = pod.DeepCopy()
		}
	}
	return newest
}

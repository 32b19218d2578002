package state

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// LastReport is what observation and planning read from the EtcdCluster's status. The status outlives the operator's
// process, so it is stored state: a change to what is reported in these fields can change a decision. A recreated
// EtcdCluster has no status, and all fields are zero.
type LastReport struct {
	// HasEndpoints means that the status has endpoints.
	// Invariant: such a cluster never bootstraps again, even if its latch and volumes are lost.
	HasEndpoints bool
	// Version is the etcd version that it served with. A cluster that has lost its latch keeps it.
	Version string
	// Ready is the condition. While it is true, there is no progress to wait for.
	Ready bool
	// Down means that it was not Available, and not because it was hibernated. An edit that follows may be its fix.
	Down bool
	// Current means that the status describes the current generation of the spec.
	Current bool
	// Waits keep causes that Kubernetes shows only at times, such as an OOM kill or a refused Pod, and when their grace
	// periods began.
	Waits []v1alpha1.Wait
	// Members tell a restarted operator why a member is avoided as slow, and name those of which nothing is left.
	Members []v1alpha1.MemberStatus
	// Archive is the cluster's EtcdArchive. A recovery lists it as an unknown source if it no longer exists.
	Archive string
	// QuorumLoss is the recovery plan. A source that it lists as unknown stays so while it is inspected again.
	QuorumLoss *v1alpha1.QuorumLossStatus
}

// LastReport returns what the operator last wrote to the status. Nothing else in a decision may read the status.
func (c *Cluster) LastReport() LastReport {
	s := &c.Object.Status
	last := LastReport{
		HasEndpoints: len(s.Endpoints) > 0,
		Ready:        meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady),
		Current:      ptr.Deref(s.ObservedGeneration, 0) == c.Object.Generation,
		Waits:        s.Waits,
		Members:      s.Members,
		Archive:      ptr.Deref(s.Archive, ""),
		QuorumLoss:   s.QuorumLoss,
	}
	if available := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionAvailable); available != nil {
		last.Down = available.Status == metav1.ConditionFalse && available.Reason != v1alpha1.ReasonHibernated
	}
	if last.HasEndpoints {
		last.Version = ptr.Deref(s.Version, "")
	}
	return last
}

// Reported returns the first entry of status.waits with this reason; nil if there is none.
func (c *Cluster) Reported(reason string) *v1alpha1.Wait {
	waits := c.LastReport().Waits
	if i := slices.IndexFunc(waits, func(w v1alpha1.Wait) bool { return w.Reason == reason }); i >= 0 {
		return &waits[i]
	}
	return nil
}

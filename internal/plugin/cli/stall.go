package cli

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// Stall is what kept members from starting before a command began. A restore or a recovery goes ahead of a stalled
// rollout, which then still asks for action, and keeps the cluster from becoming Ready.
type Stall []v1alpha1.Wait

// StallOf returns the cluster's present stall, which is empty if there is none.
func StallOf(c *v1alpha1.EtcdCluster) Stall {
	return slices.DeleteFunc(slices.Clone(c.Status.Waits), func(w v1alpha1.Wait) bool {
		ofPods := len(w.Members) > 0 || reasons.RefusesPod(w)
		return !reasons.LevelOf(w).Effects().ExplainsStall ||
			(!ofPods && w.Reason != v1alpha1.ReasonInvalidSpec && w.Reason != v1alpha1.ReasonRollingOut)
	})
}

func (s Stall) explains(w v1alpha1.Wait) bool {
	return slices.ContainsFunc(s, func(old v1alpha1.Wait) bool {
		return old.Reason == w.Reason && old.Message == w.Message
	})
}

// ExplainsAll reports whether the stall is still reported, and nothing else asks for action.
func (s Stall) ExplainsAll(c *v1alpha1.EtcdCluster) bool {
	return slices.ContainsFunc(c.Status.Waits, s.explains) &&
		!slices.ContainsFunc(c.Status.Waits, func(w v1alpha1.Wait) bool { return reasons.HoldsUp(w) && !s.explains(w) })
}

// Settled reports whether the cluster is Ready, or has got as far as the stall allows: it serves with all its voters,
// or with fewer if nodes are missing.
func (s Stall) Settled(c *v1alpha1.EtcdCluster) bool {
	unscheduled := func(w v1alpha1.Wait) bool { return w.Reason == reasons.Unschedulable.Reason }
	grown := ptr.Deref(c.Status.Replicas, 0) >= ptr.Deref(c.Spec.Replicas, 3) || slices.ContainsFunc(s, unscheduled)
	return AsSpecified(c) || (s.ExplainsAll(c) && grown &&
		meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionAvailable))
}

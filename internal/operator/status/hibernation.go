package status

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
)

// wakingTime is how long the members of a waking cluster may take to start. After that its quorum counts as lost.
const wakingTime = 5 * time.Minute

// Hibernates reports whether the cluster is stopped at the user's request. A cluster that is paused while it still has
// Pods does not hibernate.
func Hibernates(c *state.Cluster) bool {
	return c.Hibernated() && (!ptr.Deref(c.Object.Spec.Paused, false) || len(c.Pods()) == 0)
}

func hasLostVolumes(c *state.Cluster) bool {
	lost, _ := health.CountLostVolumes(c)
	return lost > 0
}

// isWakingFromHibernation reports whether the cluster has just left hibernation, and nothing is known to keep its
// members from starting. This affects only the wording, and when scheduled snapshots resume: no rule depends on the
// previous status.
func isWakingFromHibernation(c *state.Cluster) bool {
	before := meta.FindStatusCondition(c.Object.Status.Conditions, v1alpha1.ConditionAvailable)
	if before == nil || (before.Reason != v1alpha1.ReasonHibernated && before.Reason != v1alpha1.ReasonWaking) {
		return false
	}
	if c.Hibernated() || c.Etcd.Serving || quorumMayBeUnreachable(c) {
		return false
	}
	return !slices.ContainsFunc(c.Pods(), func(p state.Pod) bool {
		return !p.Terminating && (p.Finished || p.Restarts > 0 || c.Now.Sub(p.Created) > wakingTime)
	})
}

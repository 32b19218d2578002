package repair

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// hungTime is how long a process must fail the operator's liveness check. With the failed readiness probes that come
// first, it is restarted about as late as the kubelet would restart it.
const hungTime = time.Minute

// RestartHung restarts hung members whose Pods have no liveness probe, because an earlier release created them. It
// needs no quorum. Invariant: the process has not even answered the check that works during a defragmentation and a
// snapshot, and the leader does not hear it, so stopping it takes no vote away; its data outlives the Pod.
func RestartHung(w *planner.Planner) {
	c := w.Cluster
	for _, m := range c.Members {
		if !m.Process.Hung() || m.Pod.HasLivenessProbe || m.Health != state.Unhealthy {
			continue
		}
		switch left := hungTime - c.Now.Sub(m.Process.HungSince); {
		case left > 0:
			w.WakeAfter(left)
		case remedy.SurvivesPodDeletion(c, m):
			const why = "etcd is hung, and its Pod has no liveness probe"
			w.Propose(planner.Revival, steps.DeletePod{Name: m.Name, UID: m.Pod.UID, Why: why},
				v1alpha1.ReasonStartingMember, why)
		default:
			w.Report(reasons.MemberHung.About(m.Name).Of(m.Name).Do(remedy.RestartAdvice(c, m)))
		}
	}
}

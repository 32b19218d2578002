package status

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
)

// returnTime is how long a member that was stopped gracefully may take for each stage: to stop, to get a new Pod, for
// that Pod to run, and to serve again.
const returnTime = 2 * time.Minute

// expectedBack reports whether a voter that is not serving is expected back: it has never served yet, is being
// defragmented, or was stopped gracefully (as in a rollout or a drain) and is still within its time to restart. A voter
// whose Pod is ready but that does not respond is cut off by the network, and is not expected back.
func expectedBack(c *state.Cluster, d plan.Decision, m state.Member) bool {
	p, node := m.Pod, m.NodeName()
	n, known := c.Nodes[node]
	switch {
	case p != nil && p.Preempted:
		return false // a graceful stop, but one that no one has planned, and that no PodDisruptionBudget prevents
	case p == nil && !m.NoPodSince.IsZero() && c.Now.Sub(m.NoPodSince) >= returnTime:
		return false // Kubernetes refuses its Pod or its PVC, or the operator does not get to create them
	case !m.Started && !m.IsRecordedAsStarted(), m.Defragmentation.Running:
		return true
	case p == nil:
		return d.StartsMember(m) || awaitsTurnToStart(c, m) || leavesAsPlanned(c, m)
	case known && !n.Ready, node != "" && nodes.IsDeleted(c, node):
		return false
	default:
		return restartsInTime(c, m)
	}
}

// restartsInTime reports whether a voter's Pod is within the time for its stage of a graceful restart.
func restartsInTime(c *state.Cluster, m state.Member) bool {
	switch p := m.Pod; {
	case p.Terminating:
		return p.NotReadySince.IsZero() || c.Now.Sub(p.NotReadySince) < returnTime
	case p.Ready && m.RunsOldImage():
		return true // its kubelet has not yet acted on the new image
	case p.Ready && m.Probe.Answered && !m.IsBarredFromEmptyStart():
		return p.RunningFor < returnTime // the operator has yet to record its first start
	case p.Ready, m.StoppedServing(), p.Finished, p.LastExit != nil && !health.ExitedGracefully(*p.LastExit):
		return false
	case health.IsLoadingData(c, m):
		return true
	case p.Running:
		return p.RunningFor < returnTime
	case p.LastExit != nil:
		return c.Now.Sub(p.LastExit.At) < returnTime
	default:
		return c.Now.Sub(p.Created) < returnTime
	}
}

// awaitsTurnToStart reports whether a voter without a Pod could be started, and only waits for other steps.
func awaitsTurnToStart(c *state.Cluster, m state.Member) bool {
	return !m.NoPodSince.IsZero() && !ptr.Deref(c.Object.Spec.Paused, false) && health.WhyLost(c, m) == "" &&
		launch.WhyCannotStart(c, m) == ""
}

// leavesAsPlanned reports whether a surplus voter was stopped for its removal.
func leavesAsPlanned(c *state.Cluster, m state.Member) bool {
	return m.Retiring() && c.VoterCount() > c.Replicas()
}

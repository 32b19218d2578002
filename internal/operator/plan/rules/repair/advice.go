package repair

import (
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
)

// isIsolated reports whether the member's raft is running and knows no leader, while the others serve. A member with a
// hung disk still names its last leader. A member that has just started does not answer until it finds a leader.
func isIsolated(c *state.Cluster, m state.Member) bool {
	if !c.Etcd.Serving || c.Etcd.Leader == 0 || m.Pod == nil || m.Pod.Terminating {
		return false
	}
	if leader := c.MemberByID(c.Etcd.Leader); leader != nil && leader.HasStaleVoters() {
		return false // the leader may have forgotten it
	}
	searching := (m.Process.Leaderless || m.Slowness.Cause == v1alpha1.SlowNetwork) && !m.Pod.WasReady &&
		m.Pod.RunningFor >= 15*time.Second && m.Peer == state.PeerInactive
	return (c.RespondsAsItself(m) && m.Probe.Leader == 0) || searching
}

// isolationProblem reports an isolated member. A replacement helps only if the new member gets another network, so that
// advice comes last.
func isolationProblem(c *state.Cluster, m state.Member) reasons.Problem {
	do := reasons.ReconnectMember.With(m.Pod.Node, c.Object.Namespace, m.Name)
	if remedy.MayReplace(c, m) {
		do = do.And(reasons.ReplaceIfUnfixable.With(remedy.ReplacePluginCommand(c, m)))
	}
	return reasons.MemberIsolated.About(m.Name).Of(m.Name).Do(do)
}

// noRoomForReplacementAdvice is the advice for a member that is down, and is not replaced because there is no room for
// a new one. If removing all such members would let the rest tolerate more failures, the advice says what that gains
// and risks.
func noRoomForReplacementAdvice(c *state.Cluster, m state.Member) reasons.Action {
	kept := c.MembersWith(func(other state.Member) bool { return health.LossOf(c, other).Kept })
	request, rest := remedy.ReplaceCommand(c, m), c.VoterCount()-len(kept)
	_, asks := health.PlaceholderPodDueAt(c, m)
	switch placeholder := c.PlaceholderOf(m.Name); {
	case asks && placeholder == nil && c.PlaceholderWouldPreempt && c.NoRoom: // and so would a requested replacement
		return reasons.AddNodeBeforeReplacing
	case c.ReplacementDryRun.Refuses(), asks && placeholder == nil && c.PlaceholderRefusal != "":
		return reasons.AllowOrReplace.With(request)
	case c.Etcd.Serving && quorum.Majority(rest) < quorum.Majority(c.VoterCount()) && rest >= 3:
		return reasons.MakeRoomOrShrink.With(rest, request)
	case asks && placeholder != nil:
		return reasons.AddNodeForPlaceholder.With(placeholder.Pod, request)
	default:
		return reasons.MakeRoomOrReplace.With(request)
	}
}

// memberNotStartingAdvice is the advice for a member that does not start; empty if there is nothing to do, or if
// Kubernetes already reports the cause.
func memberNotStartingAdvice(c *state.Cluster, m state.Member) reasons.Action {
	if m.Health == state.Healthy || (m.Pod != nil && m.Pod.Terminating) {
		return reasons.NoAction
	}
	for _, advice := range []func(*state.Cluster, state.Member) reasons.Action{
		unmountableVolumeAdvice, outOfServiceNodeAdvice, remedy.PodEventsAdvice, remedy.ReplacementAdvice,
	} {
		if do := advice(c, m); do != reasons.NoAction {
			return do
		}
	}
	return reasons.NoAction
}

// outOfServiceNodeAdvice is the advice for a Pod whose volume can only be attached to out-of-service nodes, while its
// member cannot be replaced. As long as such a node exists it may come back, so no data counts as lost.
func outOfServiceNodeAdvice(c *state.Cluster, m state.Member) reasons.Action {
	if c.Etcd.Serving || m.Pod == nil || m.Pod.Node != "" || m.Volume == nil ||
		m.Volume.PV == nil || len(m.Volume.PV.Hosts) == 0 {
		return reasons.NoAction
	}
	for _, name := range m.Volume.PV.Hosts {
		if !c.Nodes[name].OutOfService {
			return reasons.NoAction
		}
	}
	return reasons.BringVolumeNodeBack.With(strings.Join(m.Volume.PV.Hosts, " or "))
}

// unmountableVolumeAdvice is the advice for a Pod that cannot mount its volume, for example after a node restart, while
// the cluster has no quorum. The volume does not count as lost until the Pod is deleted, because the Pod may still have
// it mounted.
func unmountableVolumeAdvice(c *state.Cluster, m state.Member) reasons.Action {
	if c.Etcd.Listed || m.Volume == nil || m.Volume.WhyUnusable() == "" || m.Pod == nil ||
		m.Pod.Waiting != "ContainerCreating" {
		return reasons.NoAction
	}
	return reasons.RestorePersistentVolume.With(m.Name)
}

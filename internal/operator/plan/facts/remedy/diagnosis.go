// Package remedy finds the likely cause of a member's problem, and has the advice that several rules give.
package remedy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
	"github.com/quorate/quorate/internal/operator/plan/facts/traffic"
)

// MostPromisingAction is the most promising action for a cluster whose problem has no known cause; empty when no Pod
// stands out.
func MostPromisingAction(c *state.Cluster) reasons.Action {
	_, do := Diagnose(c)
	return do
}

// Diagnose returns what Kubernetes shows about the Pod that most likely holds up the cluster, and what to do about it.
// Both are empty when no Pod stands out.
func Diagnose(c *state.Cluster) (shown string, do reasons.Action) {
	name := c.Object.Name + " -n " + c.Object.Namespace
	if ptr.Deref(c.Object.Spec.Paused, false) {
		return "", reasons.ResumeCluster.With(name)
	}
	if health.OutvotedByUnmanagedVoters(c, c.Members) {
		return "", health.OutvotedAdvice(c)
	}
	for _, p := range c.Pods() {
		if p.Forced && len(p.Finalizers) > 0 {
			return fmt.Sprintf("Pod %s has stopped, but is held by the finalizer %s", p.Name, strings.Join(p.Finalizers, ", ")),
				reasons.RemoveFinalizer.With(c.Object.Namespace, p.Name)
		}
	}
	suspects := c.MembersWith(func(m state.Member) bool { return m.Health != state.Healthy || !m.Pod.Ready })
	if len(suspects) == 0 {
		return "", reasons.NoAction
	}
	m := slices.MaxFunc(suspects, func(a, b state.Member) int { return suspicionRank(c, a) - suspicionRank(c, b) })
	if m.Pod == nil {
		return "", reasons.NoAction
	}
	return describeMember(c, m), memberAdvice(c, m)
}

// suspicionRank is how likely the member is the cause rather than a victim. Without a quorum no member is ready, and
// one that has restarted does not even answer.
func suspicionRank(c *state.Cluster, m state.Member) int {
	switch p := m.Pod; {
	case IsLearnerDuringOutage(c, m):
		return -1
	case p != nil && (m.Process.Hung() || nodes.DescribeIfDown(c, p.Node) != ""):
		return 3
	case p == nil || !p.Running || p.Terminating:
		return 2
	default:
		return state.OneIf(!m.Probe.Answered)
	}
}

// IsLearnerDuringOutage reports whether the member is a learner of a cluster that does not serve. etcd lists no
// learners then, but a member that was added after the bootstrap gets no vote before it has run. Whatever is wrong with
// such a member, it has not caused the outage.
func IsLearnerDuringOutage(c *state.Cluster, m state.Member) bool {
	if !c.Formed() || c.Etcd.Serving || !m.NeverAnswered() || health.DataMissing(c, m) {
		return false
	}
	return !slices.ContainsFunc(records.LatchMembers(c.Object, *c.Latch),
		func(first state.Incarnation) bool { return first.MemberID == m.ID })
}

// describeMember says what is wrong with a member that has a Pod.
func describeMember(c *state.Cluster, m state.Member) string {
	p := m.Pod
	text := m.Name + " " + cmp.Or(m.Reason, "is not ready"+p.ReadinessBlockerSuffix())
	if p.Node != "" && !strings.Contains(text, "node "+p.Node) {
		text += cmp.Or(nodes.DescribeIfDown(c, p.Node), " (node "+p.Node+")")
	}
	if p.LastWarning != "" {
		text += "; last event: " + state.Truncate(p.LastWarning, state.MaxMessage)
	}
	return text
}

// memberAdvice is what to do about a member that has a Pod and does not serve.
func memberAdvice(c *state.Cluster, m state.Member) reasons.Action {
	p, kubectl := m.Pod, "kubectl -n "+c.Object.Namespace
	logs := "read the log: " + kubectl + " logs " + m.Name
	switch {
	case nodes.DescribeIfDown(c, p.Node) != "":
		return reasons.BringNodeBack.With(p.Node).And(nodes.DeadNodeAdvice(c, p.Node))
	case p.Terminating && !health.OutlivesGracePeriod(c, *p):
		return reasons.NoAction // a normal stop
	case !p.Running && !p.Terminating, m.Health == state.Healthy:
		return reasons.DescribePod.With(kubectl, m.Name)
	case traffic.IsDownFromSlowness(m) && !health.ReplacementRequested(c, m):
		return SlowMemberAdvice(c, m)
	case health.BusyWithDatabase(c, m):
		return reasons.CheckLoadingMember.With(p.Node, logs)
	case MayReplace(c, m), neverJoined(c, m):
		return reasons.CheckMemberDiskAndNetwork.With(p.Node, ReplaceCommand(c, m))
	case p.Terminating:
		return reasons.CheckHungDisk.With(p.Node)
	case p.Ready:
		return reasons.CheckPathToMember.With(logs)
	case m.Process.Hung(), c.Etcd.Serving, c.VoterCount() == 1:
		return RestartAdvice(c, m)
	default:
		return reasons.CheckPathBetweenMembers.With(logs)
	}
}

// RestartAdvice says how to restart a member without losing its data.
func RestartAdvice(c *state.Cluster, m state.Member) reasons.Action {
	switch _, container, _ := strings.Cut(m.Pod.ContainerID, "://"); {
	case SurvivesPodDeletion(c, m):
		return reasons.RestartPod.With(c.Object.Namespace, m.Name)
	case MayReplace(c, m):
		return reasons.ReplaceRedundantMember.With(ReplaceCommand(c, m))
	default:
		return reasons.RestartContainer.With(m.Pod.Node, container)
	}
}

// SurvivesPodDeletion reports whether the member would start again with its data in a new Pod.
func SurvivesPodDeletion(c *state.Cluster, m state.Member) bool {
	return !c.Ephemeral() && health.WhyLostIfPodStops(c, m) == "" && WhyWouldNotReturn(c, m) == ""
}

// MayReplace reports whether a request to replace the member would be carried out now.
func MayReplace(c *state.Cluster, m state.Member) bool {
	return c.Etcd.Listed && len(c.Etcd.Alarms) == 0 && m.Health == state.Unhealthy && !m.Pod.Ready &&
		!health.ReplacementRequested(c, m) && health.ProjectQuorum(c, quorum.Remove, m.ID).Allowed
}

// neverJoined reports whether the member is a learner that has not received the cluster's data. Replacing it loses
// nothing, and also resets the leader's connections to it, which a restart does not.
func neverJoined(c *state.Cluster, m state.Member) bool {
	return c.Etcd.Listed && m.Learner && m.NeverAnswered() && !health.ReplacementRequested(c, m)
}

// WhyWouldNotReturn says why a member that is stopped would not come back; empty when it would.
func WhyWouldNotReturn(c *state.Cluster, m state.Member) string {
	if problem := launch.WhyCannotStart(c, m); problem != "" {
		return problem
	}
	return templates.WhyUnschedulable(c, m)
}

// MajorityDown reports whether so many voters are down for a known cause that neither an election nor a restart can
// restore the quorum. Lost data is not such a cause: it leads to a recovery plan.
func MajorityDown(c *state.Cluster) bool {
	voters := slices.DeleteFunc(c.Voters(), func(m state.Member) bool { return IsLearnerDuringOutage(c, m) })
	mayServe := 0
	for _, m := range voters {
		n, known := c.Nodes[m.NodeName()]
		down := c.Problem(m) != nil || (known && !n.Ready && m.Pod != nil && m.Pod.Node != "")
		mayServe += state.OneIf(!down || m.Health != state.Unhealthy || m.Probe.Answered || health.WhyDataLost(c, m) != "")
	}
	return len(voters) > 0 && mayServe < quorum.Majority(len(voters))
}

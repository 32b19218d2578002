package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Remedy is the most promising action for a cluster whose problem has no known cause; empty when no Pod stands out.
func Remedy(c *state.Cluster) reasons.Action {
	_, do := diagnose(c)
	return do
}

// diagnose returns what Kubernetes shows about the Pod that most likely holds up the cluster, and what to do about it.
// Both are empty when no Pod stands out.
func diagnose(c *state.Cluster) (shown string, do reasons.Action) {
	name := c.Object.Name + " -n " + c.Object.Namespace
	if ptr.Deref(c.Object.Spec.Paused, false) {
		return "", reasons.ResumeCluster.With(name)
	}
	if outvoted(c, c.Members) {
		return "", outvotedAdvice(c)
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
	m := slices.MaxFunc(suspects, func(a, b state.Member) int { return suspicion(c, a) - suspicion(c, b) })
	if m.Pod == nil {
		return "", reasons.NoAction
	}
	return describe(c, m), memberAdvice(c, m)
}

// suspicion is how likely the member is the cause rather than a victim. Without a quorum no member is ready, and one
// that has restarted does not even answer.
func suspicion(c *state.Cluster, m state.Member) int {
	switch p := m.Pod; {
	case p != nil && (m.Process.Hung() || onNode(c, p.Node) != ""):
		return 3
	case p == nil || !p.Running || p.Terminating:
		return 2
	default:
		return rank(!m.Probe.Answered)
	}
}

// describe says what is wrong with a member that has a Pod.
func describe(c *state.Cluster, m state.Member) string {
	p := m.Pod
	text := m.Name + " " + cmp.Or(m.Reason, "is not ready"+p.HeldUp())
	if p.Node != "" {
		text += cmp.Or(onNode(c, p.Node), " (node "+p.Node+")")
	}
	if p.LastWarning != "" {
		text += "; last event: " + state.Truncate(p.LastWarning, maxProblem)
	}
	return text
}

// memberAdvice is what to do about a member that has a Pod and does not serve.
func memberAdvice(c *state.Cluster, m state.Member) reasons.Action {
	p, kubectl := m.Pod, "kubectl -n "+c.Object.Namespace
	logs := "read the log: " + kubectl + " logs " + m.Name
	switch {
	case onNode(c, p.Node) != "":
		return reasons.BringNodeBack.With(p.Node).And(ifOff(c, p.Node))
	case !p.Running && !p.Terminating, m.Health == state.Healthy:
		return reasons.DescribePod.With(kubectl, m.Name)
	case slownessExplains(m) && !requested(c, m):
		return slowAdvice(c, m)
	case busy(c, m):
		return reasons.CheckLoadingMember.With(p.Node, logs)
	case mayReplace(c, m), neverJoined(c, m):
		return reasons.CheckMemberDiskAndNetwork.With(p.Node, askCommand(c, m))
	case p.Terminating:
		return reasons.CheckHungDisk.With(p.Node)
	case p.Ready:
		return reasons.CheckPathToMember.With(logs)
	case m.Process.Hung(), c.Etcd.Serving, c.VoterCount() == 1:
		return restartAdvice(c, m)
	default:
		return reasons.CheckPathBetweenMembers.With(logs)
	}
}

// isolated reports whether the member's raft is running and knows no leader, while the others serve. A member with a
// hung disk still names its last leader. One that has just started does not answer until it finds one.
func isolated(c *state.Cluster, m state.Member) bool {
	if !c.Etcd.Serving || c.Etcd.Leader == 0 || m.Pod == nil || m.Pod.Terminating {
		return false
	}
	if leader := c.MemberByID(c.Etcd.Leader); leader != nil && leader.HasStaleVoters() {
		return false // the leader may have forgotten it
	}
	searching := (m.Process.Leaderless || m.Slowness.Cause == v1alpha1.SlowNetwork) && !m.Pod.Served &&
		m.Pod.RunningFor >= 15*time.Second && m.Peer == state.PeerInactive
	return c.Answers(m) && m.Probe.Leader == 0 || searching
}

// isolation reports an isolated member. A replacement helps only if it gets another network, so it comes last.
func isolation(c *state.Cluster, m state.Member) reasons.Problem {
	do := reasons.ReconnectMember.With(m.Pod.Node, c.Object.Namespace, m.Name)
	if mayReplace(c, m) {
		do = do.And(reasons.ReplaceIfUnfixable.With(replaceCommand(c, m)))
	}
	return reasons.MemberIsolated.About(m.Name).Of(m.Name).Do(do)
}

// restartAdvice says how to restart a member without losing its data.
func restartAdvice(c *state.Cluster, m state.Member) reasons.Action {
	switch _, container, _ := strings.Cut(m.Pod.ContainerID, "://"); {
	case survivesPodDeletion(c, m):
		return reasons.RestartPod.With(c.Object.Namespace, m.Name)
	case mayReplace(c, m):
		return reasons.ReplaceRedundantMember.With(askCommand(c, m))
	default:
		return reasons.RestartContainer.With(m.Pod.Node, container)
	}
}

// survivesPodDeletion reports whether the member would start again with its data in a new Pod.
func survivesPodDeletion(c *state.Cluster, m state.Member) bool {
	return !c.Ephemeral() && endangered(c, m) == "" && returnProblem(c, m) == ""
}

// mayReplace reports whether a request to replace the member would be carried out now.
func mayReplace(c *state.Cluster, m state.Member) bool {
	return c.Etcd.Listed && len(c.Etcd.Alarms) == 0 && m.Health == state.Unhealthy && !m.Pod.Ready && !requested(c, m) &&
		project(c, quorum.Remove, m.ID).Allowed
}

// neverJoined reports whether the member is a learner that has not received the cluster's data. Replacing it loses
// nothing, and also resets the leader's connections to it, which a restart does not.
func neverJoined(c *state.Cluster, m state.Member) bool {
	return c.Etcd.Listed && m.Learner && m.NeverAnswered() && !requested(c, m)
}

// busy reports whether the member is known to be working on its database: loading, defragmenting or receiving it.
func busy(c *state.Cluster, m state.Member) bool {
	return m.Defragmentation.Running || m.Process.Busy != "" || loading(c, m)
}

// killTime is how long after the end of its grace period a Pod may take to disappear.
const killTime = time.Minute

// unkillable reports whether the kubelet should have stopped the Pod by now. A process that waits for a hung disk
// ignores even SIGKILL.
func unkillable(c *state.Cluster, p state.Pod) bool {
	return p.Terminating && !p.GraceEnds.IsZero() && c.Now.Sub(p.GraceEnds) >= killTime
}

// returnProblem says why a member that is stopped would not come back; empty when it would.
func returnProblem(c *state.Cluster, m state.Member) string {
	if problem := whyCannotStart(c, m); problem != "" {
		return problem
	}
	return whyUnschedulable(c, m)
}

// MajorityDown reports whether so many voters are down for a known cause that neither an election nor a restart can
// restore the quorum. Lost data is not such a cause: it leads to a recovery plan.
func MajorityDown(c *state.Cluster) bool {
	voters := c.Voters()
	mayServe := c.MembersWith(func(m state.Member) bool {
		n, known := c.Nodes[m.NodeName()]
		down := c.Problem(m) != nil || known && !n.Ready && m.Pod != nil && m.Pod.Node != ""
		return !m.Learner && (!down || m.Health != state.Unhealthy || m.Probe.Answered || goneForGood(c, m) != "")
	})
	return len(voters) > 0 && len(mayServe) < quorum.Majority(len(voters))
}

package repair

import (
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/drift"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/restores"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
	"github.com/quorate/quorate/internal/operator/plan/facts/traffic"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures"
	"github.com/quorate/quorate/internal/operator/steps"
)

// StartMissingPods starts members that have no Pod, on their volumes. It starts several at once, because they are
// already down.
func StartMissingPods(w *planner.Planner) {
	var launches []steps.Launch
	var awaited []state.Member
	for _, m := range w.Cluster.Voters() {
		switch at, message := startupStageOf(w, m); at {
		case starts:
			launches = append(launches, launch.Prepare(w.Cluster, m))
		case waits:
			if m.Pod != nil && m.Health != state.Healthy {
				procedures.FixStoppedPod(w, m, v1alpha1.ReasonStartingMember)
				fixImageOfOnlyVoter(w, m, v1alpha1.ReasonStartingMember)
			}
			m.Reason = message
			awaited = append(awaited, m)
		case yields:
			deleteLearnerPodToFreeNode(w, m)
		case serves, leaves:
		}
	}
	if len(launches) > 0 && !scaleDownGoesFirst(w) {
		why := reasonForStartingMembers(w.Cluster, launches)
		w.Propose(planner.Revival, steps.StartMembers{Members: launches}, v1alpha1.ReasonStartingMember, why)
	}
	reportMembersNotServing(w, awaited)
}

// deleteLearnerPodToFreeNode deletes the learner's Pod while a voter has no node, to give the voter its room. The only
// voter's Pod may be gone before the operator can remove the learner, which would then occupy the node for good.
// Invariant: the learner has no vote, and its volume stays.
func deleteLearnerPodToFreeNode(w *planner.Planner, learner state.Member) {
	unplaced := w.Cluster.MembersWith(func(m state.Member) bool {
		return m.ID != learner.ID && (m.Pod == nil || m.Pod.Node == "")
	})
	if p := learner.Pod; p != nil && !p.Terminating && len(unplaced) > 0 {
		why := "it cannot join without a quorum, and could take the room of " + state.JoinNames(unplaced)
		w.Propose(planner.Revival, steps.DeletePod{Name: p.Name, UID: p.UID, Why: why}, v1alpha1.ReasonStartingMember, why)
	}
}

// reasonForStartingMembers returns the reason for starting the members. The text must fit after both the step "start
// demo-1" and the event "Started demo-1".
func reasonForStartingMembers(c *state.Cluster, launches []steps.Launch) string {
	isNew := func(l steps.Launch) bool { return l.First }
	switch first, _ := restores.FirstStartCondition(c); {
	case first != "":
		return "its new volume is ready"
	case restores.DescribeResumedVolumes(c) != "":
		return "the cluster resumes from " + restores.DescribeResumedVolumes(c)
	case slices.ContainsFunc(launches, isNew):
		return "not all voters have run yet"
	case len(launches) > 1:
		return "they restart with the data on their volumes"
	default:
		return "it restarts with the data on its volume"
	}
}

// startupStage is how far a voter is on its way to serving clients.
type startupStage int

const (
	serves startupStage = iota
	// starts means that the voter has no Pod, and nothing prevents creating one.
	starts
	// waits means that the voter waits for something temporary, or for an administrator.
	waits
	// leaves means that the voter is lost and about to be removed, so it is not started.
	leaves
	// yields means that the member is a learner that cannot join now, and must leave its room to the voters.
	yields
)

// startupStageOf returns how far the voter is on its way to serving clients, and what it is waiting for.
func startupStageOf(w *planner.Planner, m state.Member) (startupStage, string) {
	switch c, p := w.Cluster, m.Pod; {
	case drift.JoinsWithoutQuorum(c, m):
		return yields, ""
	case p != nil && p.Terminating:
		return waits, m.Reason + nodes.DescribeIfDown(c, p.Node)
	case p != nil && m.Health != state.Healthy:
		return waits, m.Reason
	case p != nil && !p.Ready:
		return waits, "is healthy, but not ready for clients yet" + p.ReadinessBlockerSuffix()
	case p != nil:
		return serves, ""
	case health.WhyLost(c, m) != "" && (launch.WhyCannotStart(c, m) != "" || aboutToBeRemoved(w, m)):
		return leaves, ""
	case c.FormerPodHoldsSlot(m.Slot):
		return waits, "cannot start until the old Pod with the same name is deleted"
	case launch.WhyCannotStart(c, m) != "":
		return waits, "cannot start: " + launch.WhyCannotStart(c, m)
	default:
		return starts, ""
	}
}

// reportMembersNotServing says what the members are waiting for, and what an administrator can do about it.
func reportMembersNotServing(w *planner.Planner, members []state.Member) {
	c := w.Cluster
	if len(members) == 0 {
		return
	}
	p := reasons.Wait(v1alpha1.ReasonStartingMember, state.SummarizeMemberProblems(members))
	switch {
	case !slices.ContainsFunc(members, func(m state.Member) bool { return !traffic.IsDownFromSlowness(m) }):
		p.Reason = v1alpha1.ReasonMemberSlow
	case !slices.ContainsFunc(members, func(m state.Member) bool { return !m.StoppedServing() }):
		p.Reason = v1alpha1.ReasonMemberUnhealthy
	}
	for _, m := range members {
		if isIsolated(c, m) {
			w.Report(isolationProblem(c, m))
		}
		if grace := health.PendingPodGracePeriod(c, m); grace > 0 && c.Now.Before(m.Pod.Created.Add(grace)) {
			w.WaitUntil(m.Pod.Created.Add(grace))
		}
		do := memberNotStartingAdvice(c, m)
		if do != reasons.NoAction {
			w.Report(reasons.MemberNotStarting.With(m.Name + " " + m.Reason).Of(m.Name).Do(do))
		} else if m.Pod != nil && m.Pod.Terminating {
			do = nodes.DeadNodeAdvice(c, m.Pod.Node)
		}
		if do != reasons.NoAction && p.Next == "" { // the message names the first member that has advice
			p.Message, p.Next = m.Name+" "+m.Reason, do.String()
		}
	}
	w.Report(p)
}

// aboutToBeRemoved reports whether a lost member is about to be removed, so that it need not be started. Any other lost
// member is started: its Pod may need a new node, and an autoscaler adds one only for a pending Pod.
func aboutToBeRemoved(w *planner.Planner, m state.Member) bool {
	return w.Cluster.Etcd.Listed && health.IsReplaceable(w.Cluster, m) &&
		health.ProjectQuorum(w.Cluster, quorum.Remove, m.ID).Allowed
}

// scaleDownGoesFirst reports whether scaling down is about to remove a voter that has no Pod, or any voter while Pods
// are refused. Creating a Pod may be rejected for a long time, for example by a quota, and must not block the removal.
func scaleDownGoesFirst(w *planner.Planner) bool {
	c := w.Cluster
	voters := c.Voters()
	if !c.Etcd.Listed || len(voters) <= c.Replicas() || drift.ReplacedVoter(c) != nil || w.Forbids(planner.Membership) {
		return false
	}
	victim := drift.SurplusVoter(c, voters)
	startIsFutile := victim.Pod == nil || templates.PodRefusal(c) != nil
	return startIsFutile && health.ProjectQuorum(c, quorum.Remove, victim.ID).Allowed
}

// fixImageOfOnlyVoter gives the desired image, such as one with the correct digest, to a sole voter that runs the wrong
// release. Every other change waits until the voter is healthy, which it cannot become with the wrong image.
func fixImageOfOnlyVoter(w *planner.Planner, m state.Member, activity string) {
	c := member.ClusterFor(w.Cluster, m.Name)
	if c.VoterCount() > 1 || !m.Probe.Answered || m.RunsOldImage() || m.Pod.Terminating ||
		state.TrimVersionSuffix(m.Probe.Version) == state.TrimVersionSuffix(m.Pod.Version) {
		return
	}
	version, _ := drift.TargetVersion(c, m)
	if releases.Minor(m.Probe.Version) == releases.Minor(c.Version()) {
		version = c.Version() // the process still runs this minor version, whatever the Pod records
	}
	if launch.CanPatchStoppedPod(c, m, templates.Difference(c, m, version), version) {
		w.Propose(planner.Creation, procedures.PatchImageStep(c, m, version), activity,
			"it runs a different release than spec.version asks for")
	}
}

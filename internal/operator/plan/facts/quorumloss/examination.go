// Package quorumloss proves that a majority has permanently lost its data, ranks the sources that remain, and describes
// the recovery plan.
package quorumloss

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/facts/restores"
	"github.com/quorate/quorate/internal/operator/plan/facts/sizing"
)

// Examine determines whether so many voters have lost their data that the rest is not a majority. The number of voters
// comes from the newest surviving log. The bootstrap record (the latch), which lists every member that ever had a
// volume, only decides when to check.
func Examine(c *state.Cluster) Examination {
	var e Examination
	if c.Etcd.Listed && !c.Hibernated() && health.QuorumNeedsRestoredPVs(c) {
		return Examination{Loss: new(UninspectedLoss(c))}
	}
	left, suspected := remainingMembers(c)
	if !suspected && !WouldIgnoreEarlierData(c) && !e.hasLongBeenLeaderless(c, left) {
		return e
	}
	if len(c.Leftovers.Foreign) > 0 {
		return e // one of them may hold data; the rule about ownership names them
	}
	reports := map[uint64]podresult.DataReport{}
	for _, m := range left {
		if r, found := e.inspectMemberVolume(c, m); found {
			reports[m.ID] = r
		}
		e.waitToSeeIfCrashRepeats(m)
	}
	e.findPodsHoldingData(c)
	if len(e.Doubts) == 0 {
		e.decideLossAndRankSources(c, left, reports)
	}
	return e
}

// waitToSeeIfCrashRepeats waits until it is known whether a member that crashed on its data does so every time. The
// newest usable data must not change while an administrator is reviewing the evidence.
func (e *Examination) waitToSeeIfCrashRepeats(m state.Member) {
	p := m.Pod
	switch {
	case p == nil || p.Terminating || p.Finished: // no kubelet restarts it
		return
	case !health.ExitedOnBadData(*p) || p.Restarts >= health.CrashLoopRestarts ||
		(p.Running && p.RunningFor >= health.StartingGrace):
		return
	}
	if p.Running {
		e.Wake = max(health.StartingGrace-p.RunningFor, e.Wake)
	}
	e.addDoubt("%s crashed on its data and is restarting", m.Name)
}

// findPodsHoldingData finds Pods that hold data whose PVC was deleted after its finalizers were removed.
func (e *Examination) findPodsHoldingData(c *state.Cluster) {
	for _, p := range c.Leftovers.Pods {
		if remedy.PodHoldsDeletedPVC(c, p) && !p.Terminating && !nodes.KnownToBeDown(c, p.Node) && !e.mayServeSoon(c, p) {
			e.addDoubtWithAdvice(reasons.SaveThenDeletePod, "only Pod %s holds its data, because its PVC was deleted", p.Name)
		}
	}
}

// remainingMembers returns the members that still have their data, and whether they may be permanently too few.
func remainingMembers(c *state.Cluster) (left []state.Member, suspected bool) {
	if !c.Formed() || c.Hibernated() || c.Etcd.Serving || c.Etcd.Listed || len(c.Latch.Launched) == 0 {
		return nil, false
	}
	for _, m := range c.Members {
		if m.Health == state.Unknown {
			return nil, false // it may well serve: the operator itself may be cut off
		}
		if health.WhyDataLost(c, m) == "" || (!c.Ephemeral() && health.WhyStorageLost(c, m) == "") {
			left = append(left, m)
		}
	}
	unwiped := slices.DeleteFunc(slices.Clone(left), func(m state.Member) bool { return m.FoundVolumeWiped() })
	usable := slices.DeleteFunc(slices.Clone(unwiped), func(m state.Member) bool {
		return health.CrashesOnBadData(m) || m.IsReboundToOtherPV() || sizing.NeedsNewVolume(c, m)
	})
	if slices.ContainsFunc(usable, func(m state.Member) bool { return m.Pod != nil && m.Pod.Ready }) {
		usable = unwiped // members that were just ready are probably only electing a leader
	}
	return left, mayLackMajority(c, usable) || health.OutvotedByUnmanagedVoters(c, usable)
}

// hasLongBeenLeaderless reports whether all remaining members are running but have had no leader for a long time. There
// may be voters that the bootstrap record (the latch) does not list, if the record was lost and recreated from what
// remained. A majority of ephemeral members only needs to reconnect, so the status must not advise deleting their Pods.
func (e *Examination) hasLongBeenLeaderless(c *state.Cluster, left []state.Member) bool {
	if len(left) == 0 || (c.Ephemeral() && len(left) >= quorum.Majority(recordedVoterCount(c.Latch, c.Replicas()))) {
		return false
	}
	wait := time.Duration(0)
	for _, m := range left {
		if m.Pod == nil || m.Pod.NotReadySince.IsZero() ||
			((!c.RespondsAsItself(m) || m.Probe.Leader != 0) && !onlyMemberMayAwaitQuorum(c, m)) {
			return false
		}
		wait = max(wait, member.RepairAfter(c.Object)-c.Now.Sub(m.Pod.NotReadySince))
	}
	e.Wake = max(wait, e.Wake)
	return wait <= 0
}

// onlyMemberMayAwaitQuorum reports whether the only member runs, and is silent for no known reason. That is how etcd
// waits for a quorum after a restart, so its log may name a voter that was added by hand.
func onlyMemberMayAwaitQuorum(c *state.Cluster, m state.Member) bool {
	return len(c.Members) == 1 && m.Pod.Running && !m.Pod.Terminating && !m.Probe.Answered && !m.Process.Hung() &&
		!health.BusyWithDatabase(c, m) && nodes.DescribeIfDown(c, m.Pod.Node) == ""
}

// recordedVoterCount is how many voters the cluster's bootstrap record (the latch) lists. A recreated record lists only
// the members that remained, although there may have been as many as the spec asks for.
func recordedVoterCount(l *state.Latch, wanted int) int {
	if recreatedLatch := l.LogSince == ""; recreatedLatch {
		return max(len(l.Launched), l.Size, wanted)
	}
	return len(l.Launched)
}

// mayLackMajority reports whether the remaining members may not be a majority. Until the logs are read, one of them may
// be a learner, which means one survivor fewer out of one voter fewer. An ephemeral member's Pod is never recreated, so
// its label shows whether it votes.
func mayLackMajority(c *state.Cluster, left []state.Member) bool {
	launched := len(c.Latch.Launched)
	if !c.Ephemeral() {
		return len(left) < launched && len(left) <= quorum.Majority(launched-1)
	}
	learners := 0
	for _, m := range left {
		if m.Pod != nil && !m.Pod.Voter {
			learners++
		}
	}
	return len(left)-learners < quorum.Majority(launched-learners)
}

// inspectMemberVolume returns the inspection report for the member's volume. If there is no valid one, it requests an
// inspection.
func (e *Examination) inspectMemberVolume(c *state.Cluster, m state.Member) (podresult.DataReport, bool) {
	if c.Ephemeral() {
		e.addEphemeralDoubt(c, m)
		return podresult.DataReport{}, false
	}
	if VolumeBeingFilled(m) {
		e.addDoubt("a tool may still be copying files to PVC %s (%s)", m.Volume.Name,
			state.Truncate(m.Pod.Waiting, state.MaxQuoted))
		return podresult.DataReport{}, false
	}
	target := VolumeInspection(c, m.Name, *m.Volume, InspectionNode(c, m))
	target.patient = true
	switch p, i := m.Pod, inspectionOf(c, target.pod); {
	case m.Volume.NeverBound(): // no Pod could mount it
		return podresult.DataReport{Empty: true}, true
	case i != nil:
		target.outdated = target.outdated || ranAfterInspection(m, *i)
		return e.getOrRequestReport(c, target)
	case c.OperatorImage == "" || whyStatusShowsUnknown(c, m.Name) != "":
		return e.getOrRequestReport(c, target)
	case p == nil && launch.WhyCannotStart(c, m) == "":
		e.addDoubt("%s will be started first", m.Name)
	case p != nil && p.Terminating:
		e.addDoubt("the Pod of %s is being deleted", m.Name)
	case p == nil || !e.mayServeSoon(c, *p):
		return e.getOrRequestReport(c, target)
	}
	return podresult.DataReport{}, false
}

// addEphemeralDoubt records why an ephemeral member's data cannot be judged yet. The data is in its Pod, which only an
// administrator may delete.
func (e *Examination) addEphemeralDoubt(c *state.Cluster, m state.Member) {
	switch {
	case m.Pod == nil:
		e.addDoubt("%s has no Pod yet", m.Name)
	case m.Pod.Terminating:
		e.addDoubt("the Pod of %s is being deleted", m.Name)
	case !e.mayServeSoon(c, *m.Pod):
		e.addDoubtWithAdvice(remedy.SaveDataAdvice(c, *m.Pod), "the data of %s is in its Pod", m.Name)
	}
}

// mayServeSoon reports whether the member in the Pod may serve soon, and if so adds a doubt and schedules another
// check.
func (e *Examination) mayServeSoon(c *state.Cluster, p state.Pod) bool {
	left := RemainingStartupTime(c, p)
	if left > 0 {
		e.Wake = max(left, e.Wake)
		e.addDoubt("%s may start serving soon", p.Name)
	}
	return left > 0
}

// RemainingStartupTime is how much longer a recently started or created Pod is given to start serving. A Pod whose etcd
// has exited is inspected immediately, unless the data exists only in the Pod. Then only its own etcd can bring the
// data back, and it gets a limited time to keep trying.
func RemainingStartupTime(c *state.Cluster, p state.Pod) time.Duration {
	onlyThere := c.Ephemeral() || remedy.PodHoldsDeletedPVC(c, p)
	switch {
	case onlyThere && p.Restarts >= health.CrashLoopRestarts && !p.NotReadySince.IsZero() &&
		c.Now.Sub(p.NotReadySince) >= member.RepairAfter(c.Object):
		return 0
	case p.Running:
		return health.StartingGrace - p.RunningFor
	case p.LastExit == nil:
		return health.StartingGrace - c.Now.Sub(p.Created)
	case onlyThere:
		return health.StartingGrace - c.Now.Sub(p.LastExit.At)
	default:
		return 0
	}
}

// ranAfterInspection reports whether the member's etcd was started after the inspection, and has run long enough to
// have done something.
func ranAfterInspection(m state.Member, i state.Inspection) bool {
	p := m.Pod
	return p != nil && p.Running && p.RunningFor >= health.StartingGrace && !i.Ended.IsZero() &&
		p.RunningSince.After(i.Ended)
}

// InspectionNode returns the node on which to inspect the member's volume. That is the node where the volume is or may
// be in use, because a volume is attached to one node at a time.
func InspectionNode(c *state.Cluster, m state.Member) string {
	if m.Pod != nil && m.Pod.Node != "" {
		return m.Pod.Node
	}
	return nodes.RequiredNode(c, m)
}

// Current is the quorum loss that is currently proven or being recovered from; nil if there is none.
func Current(c *state.Cluster) *state.QuorumLoss {
	switch r := c.ActiveReseed(); {
	case r == nil, restores.Pending(c):
		return Examine(c).Loss
	case r.Kind() == state.KindQuorumLoss:
		return new(CurrentPlan(c, r))
	default:
		return nil
	}
}

// A volume is rebound when a backup or migration tool has re-created its PVC on another PersistentVolume. The copy may
// be older than what the member acknowledged, so the member must not vote again under its ID. A minority is replaced
// from the other members. Otherwise the copies are evidence for a recovery, which needs consent.

// VolumeBeingFilled reports whether a tool may still be writing to a rebound volume: Velero restores files in an init
// container of the restored Pod.
func VolumeBeingFilled(m state.Member) bool {
	p := m.Pod
	return m.IsReboundToOtherPV() && p != nil && !p.Finished && !p.Terminating && p.Initializing
}

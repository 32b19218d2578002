package plan

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// startingGrace is how long a member's etcd may run without serving before its volume is inspected. A cluster that is
// only restarting is serving by then, or its next restart shows a reason.
const startingGrace = 30 * time.Second

// examine determines whether so many voters have lost their data that the rest is not a majority. The number of voters
// comes from the newest surviving log. The latch, which records every member that ever had a volume, only decides when
// to check.
func examine(c *state.Cluster) examination {
	var e examination
	if c.Etcd.Listed && !c.Hibernated() && dependsOnRebound(c) {
		return examination{loss: new(uninspectedLoss(c))}
	}
	left, suspected := remains(c)
	if !suspected && !c.BesideRetained() && !e.leaderless(c, left) {
		return e
	}
	if len(c.Leftovers.Foreign) > 0 {
		return e // one of them may hold data; the rule about ownership names them
	}
	reports := map[uint64]state.DataReport{}
	for _, m := range left {
		if r, found := e.reportOf(c, m); found {
			reports[m.ID] = r
		}
		e.triesAgain(m)
	}
	e.stillHeld(c)
	if len(e.unknown) == 0 {
		e.judge(c, left, reports)
	}
	return e
}

// triesAgain waits until it is known whether a member that crashed on its data does so every time. The newest usable
// data must not change while an administrator is reviewing the evidence.
func (e *examination) triesAgain(m state.Member) {
	p := m.Pod
	switch {
	case p == nil || p.Terminating || p.Finished: // no kubelet starts it again, above all not one whose node is gone
		return
	case !blamed(*p) || p.Restarts >= enoughRestarts || p.Running && p.RunningFor >= startingGrace:
		return
	}
	if p.Running {
		e.wake = max(startingGrace-p.RunningFor, e.wake)
	}
	e.doubt("%s crashed on its data and is restarting", m.Name)
}

// stillHeld finds Pods that hold data whose PVC was deleted after its finalizers were removed.
func (e *examination) stillHeld(c *state.Cluster) {
	for _, p := range c.Leftovers.Pods {
		if holdsLostVolume(c, p) && !p.Terminating && !nodeFenced(c, p.Node) && !e.mayServeSoon(c, p) {
			e.needs(reasons.SaveThenDeletePod, "only Pod %s holds its data, because its PVC was deleted", p.Name)
		}
	}
}

// remains returns the members that still have their data, and whether they may be permanently too few.
func remains(c *state.Cluster) (left []state.Member, suspected bool) {
	if !c.Formed() || c.Hibernated() || c.Etcd.Serving || c.Etcd.Listed || len(c.Latch.Launched) == 0 {
		return nil, false
	}
	for _, m := range c.Members {
		if m.Health == state.Unknown {
			return nil, false // it may well serve: the operator itself may be cut off
		}
		if goneForGood(c, m) == "" || !c.Ephemeral() && storageGone(c, m) == "" {
			left = append(left, m)
		}
	}
	unwiped := slices.DeleteFunc(slices.Clone(left), func(m state.Member) bool { return m.Wiped() })
	usable := slices.DeleteFunc(slices.Clone(unwiped), func(m state.Member) bool {
		return blamesItsData(m) || m.Rebound()
	})
	if slices.ContainsFunc(usable, func(m state.Member) bool { return m.Pod != nil && m.Pod.Ready }) {
		usable = unwiped // those that were ready a moment ago merely elect a leader
	}
	return left, mayBeTooFew(c, usable) || outvoted(c, usable)
}

// leaderless reports whether all remaining members are running but have had no leader for a long time. There may be
// voters that the latch does not know, if it was lost and recreated from what remained. A majority of ephemeral members
// only needs to reconnect, so the status must not advise deleting their Pods.
func (e *examination) leaderless(c *state.Cluster, left []state.Member) bool {
	if len(left) == 0 || c.Ephemeral() && len(left) >= quorum.Majority(knownVoters(c.Latch, c.Replicas())) {
		return false
	}
	wait := time.Duration(0)
	for _, m := range left {
		if m.Pod == nil || m.Pod.NotReadySince.IsZero() || (!c.Answers(m) || m.Probe.Leader != 0) && !waitsAlone(c, m) {
			return false
		}
		wait = max(wait, member.RepairAfter(c.Object)-c.Now.Sub(m.Pod.NotReadySince))
	}
	e.wake = max(wait, e.wake)
	return wait <= 0
}

// waitsAlone reports whether the only member runs, and is silent for no known reason. That is how etcd waits for a
// quorum after a restart, so its log may name a voter that was added by hand.
func waitsAlone(c *state.Cluster, m state.Member) bool {
	return len(c.Members) == 1 && m.Pod.Running && !m.Pod.Terminating && !m.Probe.Answered && !m.Process.Hung() &&
		!busy(c, m) && onNode(c, m.Pod.Node) == ""
}

// knownVoters is how many voters the latch knows. A recreated latch knows only those that remained, although there may
// have been as many as the spec asks for.
func knownVoters(l *state.Latch, wanted int) int {
	if recreatedLatch := l.LogSince == ""; recreatedLatch {
		return max(len(l.Launched), l.Size, wanted)
	}
	return len(l.Launched)
}

// mayBeTooFew reports whether the remaining members may not be a majority. Until the logs are read, one of them may be
// a learner, which means one survivor fewer out of one voter fewer. An ephemeral member's Pod is never recreated, so
// its label shows whether it votes.
func mayBeTooFew(c *state.Cluster, left []state.Member) bool {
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

// reportOf returns the inspection report for the member's volume. If there is no valid one, it requests an inspection.
func (e *examination) reportOf(c *state.Cluster, m state.Member) (state.DataReport, bool) {
	if c.Ephemeral() {
		e.askForPod(c, m)
		return state.DataReport{}, false
	}
	if beingFilled(m) {
		e.doubt("a tool may still be copying files to PVC %s (%s)", m.Volume.Name, state.Truncate(m.Pod.Waiting, maxHeard))
		return state.DataReport{}, false
	}
	target := volumeTarget(c, m.Name, *m.Volume, inspectionNode(c, m))
	target.patient = true
	switch p, i := m.Pod, inspectionOf(c, target.pod); {
	case m.Volume.NeverBound(): // no Pod could mount it
		return state.DataReport{Empty: true}, true
	case i != nil:
		target.outdated = target.outdated || outrun(m, *i)
		return e.read(c, target)
	case c.OperatorImage == "" || shownUnknown(c, m.Name) != "":
		return e.read(c, target)
	case p == nil && whyCannotStart(c, m) == "":
		e.doubt("%s will be started first", m.Name)
	case p != nil && p.Terminating:
		e.doubt("the Pod of %s is being deleted", m.Name)
	case p == nil || !e.mayServeSoon(c, *p):
		return e.read(c, target)
	}
	return state.DataReport{}, false
}

// askForPod reports on an ephemeral member, whose Pod only an administrator may delete.
func (e *examination) askForPod(c *state.Cluster, m state.Member) {
	switch {
	case m.Pod == nil:
		e.doubt("%s has no Pod yet", m.Name)
	case m.Pod.Terminating:
		e.doubt("the Pod of %s is being deleted", m.Name)
	case !e.mayServeSoon(c, *m.Pod):
		e.needs(saveThenDelete(c, *m.Pod), "the data of %s is in its Pod", m.Name)
	}
}

// mayServeSoon reports whether the member in the Pod may serve soon.
func (e *examination) mayServeSoon(c *state.Cluster, p state.Pod) bool {
	left := mayServeIn(c, p)
	if left > 0 {
		e.wake = max(left, e.wake)
		e.doubt("%s may start serving soon", p.Name)
	}
	return left > 0
}

// mayServeIn is how much longer a recently started or created Pod is given to start serving. One whose etcd has exited
// is inspected immediately, unless the data exists only in the Pod. Then only its own etcd can bring the data back, and
// it gets a limited time to keep trying.
func mayServeIn(c *state.Cluster, p state.Pod) time.Duration {
	onlyThere := c.Ephemeral() || holdsLostVolume(c, p)
	switch {
	case onlyThere && p.Restarts >= enoughRestarts && !p.NotReadySince.IsZero() &&
		c.Now.Sub(p.NotReadySince) >= member.RepairAfter(c.Object):
		return 0
	case p.Running:
		return startingGrace - p.RunningFor
	case p.LastExit == nil:
		return startingGrace - c.Now.Sub(p.Created)
	case onlyThere:
		return startingGrace - c.Now.Sub(p.LastExit.At)
	default:
		return 0
	}
}

// outrun reports whether the member's etcd was started after the inspection, and has run long enough to have done
// something.
func outrun(m state.Member, i state.Inspection) bool {
	p := m.Pod
	return p != nil && p.Running && p.RunningFor >= startingGrace && !i.At.IsZero() && p.RunningSince.After(i.At)
}

// inspectionNode is where the volume is in use, or may be: a volume is attached to one node at a time.
func inspectionNode(c *state.Cluster, m state.Member) string {
	if m.Pod != nil && m.Pod.Node != "" {
		return m.Pod.Node
	}
	return pin(c, m)
}

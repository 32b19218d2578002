package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// A lost voter is replaced on a new volume in the same slot: it is removed, which shuts it out of raft, and scale-up
// fills the slot. Dead members are removed first, one at a time, before anything is added. etcd refuses to add a member
// while one of three is down (server/etcdserver/server.go, mayAddMember), and each such removal takes the cluster
// further from quorum loss.

// replaceLost removes the lost voters, one at a time. Invariant: the projection shows a proven-healthy majority without
// it (remove), the member is neither healthy nor unknown, and its data is deleted, inaccessible or corrupt. Manual
// repair waits for a request, and a hibernated cluster waits until it wakes.
func replaceLost(w *planner) {
	c := w.c
	if c.Hibernated() || dependsOnRebound(c) {
		return
	}
	reportEndangered(w)
	reportCrashLoops(w)
	waits, due := losses(c)
	for _, m := range waits {
		w.awaitLoss(m)
	}
	for i, m := range due {
		l := lossOf(c, m)
		switch {
		case c.VoterCount() == 1:
			w.report(reasons.Wait(reasonOf(m), m.Name+", the only member, is lost: "+l.why).
				Do(reasons.CopyIfResponding.With(reasons.CopyData)).Blocking(membership))
		case !replaceable(c, m):
			w.reportLost(m, l)
		case i > 0:
			w.report(reasons.Wait(v1alpha1.ReasonReplacingMember, fmt.Sprintf("%s will be replaced after %s: %s", m.Name,
				due[0].Name, l.why)).Of(m.Name).Blocking(membership))
		default:
			w.remove(m, v1alpha1.ReasonReplacingMember, l.why)
			w.report(reasons.Wait(v1alpha1.ReasonReplacingMember, m.Name+" is being replaced: "+l.why).
				Of(m.Name).Blocking(membership))
		}
	}
}

// losses returns the listed members that will count as lost unless they recover, and the voters that are lost. Those
// that may be replaced come first, starting with one whose removal has begun.
func losses(c *state.Cluster) (waits, due []state.Member) {
	for _, m := range c.Members {
		switch l := lossOf(c, m); {
		case !m.Listed || l.why == "":
		case l.pending(c) || l.doubt(c, m) != "":
			waits = append(waits, m)
		case !m.Learner:
			due = append(due, m)
		}
	}
	slices.SortStableFunc(due, func(a, b state.Member) int {
		return cmp.Or(cmp.Compare(rank(!replaceable(c, a)), rank(!replaceable(c, b))),
			cmp.Compare(rank(b.Retiring()), rank(a.Retiring())))
	})
	return waits, due
}

// awaitLoss reports a member that may be lost, and how long the operator waits for it.
func (w *planner) awaitLoss(m state.Member) {
	l := lossOf(w.c, m)
	what, fate := m.Name+" is down: "+l.why, "it will be replaced"
	if requested(w.c, m) {
		what = m.Name + " " + m.Reason
	}
	if !replaceable(w.c, m) {
		fate = "it will be reported as lost"
	}
	if l.pending(w.c) {
		w.waitUntil(l.at)
		p := reasons.AwaitedMember.With(what).About(m.Name).
			Then(fmt.Sprintf("Unless it recovers, %s after %s", fate, l.at.UTC().Format(time.RFC3339)))
		p.Deadline = l.at
		w.report(p.Blocking())
		return
	}
	w.report(reasons.Wait(v1alpha1.ReasonMemberUnhealthy, what).Of(m.Name).
		Then("It is not being replaced because " + l.doubt(w.c, m)))
}

// reportLost says how to request the replacement of a lost member.
func (w *planner) reportLost(m state.Member, l loss) {
	p := reasons.Wait(reasonOf(m), m.Name+" is lost: "+l.why)
	if m.Rebound() {
		p = reasons.Wait(v1alpha1.ReasonVolumeRebound, reboundNotice(w.c, []string{m.Name}))
	}
	if w.c.VoterCount() <= w.c.Replicas() { // else scaling down removes the lost one first
		p.Blocks = membership
	}
	w.report(p.About(m.Name).Do(reasons.ReplaceMember.With(askCommand(w.c, m))))
}

func reasonOf(m state.Member) string {
	if m.Wiped() {
		return v1alpha1.ReasonVolumeWiped
	}
	return v1alpha1.ReasonMemberLost
}

// reportEndangered reports healthy members whose replacement must be requested before their volumes are lost.
func reportEndangered(w *planner) {
	for _, m := range w.c.Voters() {
		why := endangered(w.c, m)
		if m.Listed && m.Health == state.Healthy && why != "" && !replaceable(w.c, m) {
			w.report(reasons.Wait(v1alpha1.ReasonMemberLost, m.Name+" will lose its data when its Pod stops: "+why).
				Do(reasons.MoveMemberFirst.With(askCommand(w.c, m))))
		}
	}
}

// reportCrashLoops reports members that keep crashing for a reason that only an administrator can judge.
func reportCrashLoops(w *planner) {
	for _, m := range w.c.Voters() {
		// A full volume is reported elsewhere, with its own advice.
		if stoppedByFullVolume(m) || !m.Listed || !crashLoop(w.c, m) || lossOf(w.c, m).why != "" ||
			w.c.Now.Before(m.Pod.NotReadySince.Add(member.RepairAfter(w.c.Object))) {
			continue
		}
		unless := fmt.Sprintf("If kubectl -n %s logs %s --previous shows nothing that you can fix", w.c.Object.Namespace,
			m.Name)
		if strings.Contains(m.Pod.LastExit.Message, state.DiffersFromPeers) {
			unless = "If the others have the same data (docs/runbooks/alarm-corrupt.md#corrupt)"
		}
		w.report(reasons.Wait(v1alpha1.ReasonMemberUnhealthy, fmt.Sprintf("%s keeps crashing (last exit code %d)", m.Name,
			m.Pod.LastExit.Code)).Do(reasons.ReplaceUnlessFixed.With(unless, askCommand(w.c, m))))
	}
}

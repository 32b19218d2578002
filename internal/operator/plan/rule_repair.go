package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
)

// A voter that is lost is replaced on a new volume in the same slot: it is removed, which fences it, and scale-up fills
// the slot. The dead first, one at a time, and nothing is added before: etcd refuses to add beside a dead member of
// three (server/etcdserver/server.go, mayAddMember), and each removal of a dead one brings the rest further from the
// loss of the majority.

// replaceLost removes the lost voters, one at a time. Invariant: the projection shows a proven-healthy majority without
// it (remove), the member is not healthy and not unknown, and its data is gone, out of reach or broken. Manual repair
// waits for a person, and a cluster that is to hibernate until it wakes.
func replaceLost(w *walk) {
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
		case len(c.Voters()) == 1:
			w.forbidden |= membership
			w.ask(reasonOf(m), m.Name+", the only member, is lost: "+l.why, "If it still responds, "+saveFirst)
		case !replaceable(c, m):
			w.reportLost(m, l)
		case i > 0:
			w.forbid(membership, v1alpha1.ReasonReplacingMember, fmt.Sprintf("%s will be replaced after %s: %s", m.Name,
				due[0].Name, l.why))
		default:
			w.remove(m, v1alpha1.ReasonReplacingMember, l.why)
			w.forbid(membership, v1alpha1.ReasonReplacingMember, m.Name+" is being replaced: "+l.why)
		}
	}
}

// losses are the listed members that count as lost in a while unless they come back, and the voters that are lost:
// those first that may be replaced, of them the one whose removal was begun.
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

// awaitLoss says what a member is waited for that may be lost, and until when.
func (w *walk) awaitLoss(m state.Member) {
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
		w.wait(v1alpha1.ReasonMemberUnhealthy, fmt.Sprintf("%s. Unless it recovers, %s after %s", what, fate,
			l.at.UTC().Format(time.RFC3339)))
		w.d.Blocked[len(w.d.Blocked)-1].Until = l.at
		return
	}
	w.wait(v1alpha1.ReasonMemberUnhealthy, what+". It is not being replaced because "+l.doubt(w.c, m))
}

// reportLost says how a person has a lost member replaced.
func (w *walk) reportLost(m state.Member, l loss) {
	if len(w.c.Voters()) <= w.c.Replicas() { // else scaling down removes the lost one first
		w.forbidden |= membership
	}
	if m.Rebound() {
		w.ask(v1alpha1.ReasonVolumeRebound, reboundNotice([]string{m.Name}), "To replace it, run "+askCommand(w.c, m))
		return
	}
	w.ask(reasonOf(m), m.Name+" is lost: "+l.why, "To replace it, run "+askCommand(w.c, m))
}

func reasonOf(m state.Member) string {
	if m.Wiped() {
		return v1alpha1.ReasonVolumeWiped
	}
	return v1alpha1.ReasonMemberLost
}

// reportEndangered reports healthy members that a person has to have replaced before their volumes are lost.
func reportEndangered(w *walk) {
	for _, m := range w.c.Voters() {
		why := endangered(w.c, m)
		if m.Listed && m.Health == state.Healthy && why != "" && !replaceable(w.c, m) {
			w.ask(v1alpha1.ReasonMemberLost, m.Name+" will lose its data when its Pod stops: "+why,
				"To move it first, run "+askCommand(w.c, m))
		}
	}
}

// reportCrashLoops reports members that crash again and again for a reason that only a person can judge.
func reportCrashLoops(w *walk) {
	for _, m := range w.c.Voters() {
		// A full volume is told of elsewhere, with what to do.
		if stoppedByFullVolume(m) || !m.Listed || !crashLoop(w.c, m) || lossOf(w.c, m).why != "" ||
			w.c.Now.Before(m.Pod.NotReadySince.Add(resources.RepairAfter(w.c.Object))) {
			continue
		}
		unless := fmt.Sprintf("If kubectl -n %s logs %s --previous shows nothing that you can fix", w.c.Object.Namespace,
			m.Name)
		if strings.Contains(m.Pod.LastExit.Message, state.DiffersFromPeers) {
			unless = "If the others have the same data (docs/runbooks/alarm-corrupt.md#corrupt)"
		}
		w.ask(v1alpha1.ReasonMemberUnhealthy, fmt.Sprintf("%s keeps crashing (last exit code %d)", m.Name,
			m.Pod.LastExit.Code), unless+", replace it: "+askCommand(w.c, m))
	}
}

package plan

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// reboundVolumes reports voters on rebound volumes until another rule replaces them or shows the recovery plan. If a
// tool restored their Pods too, it stops them after consent, so that their logs can be compared.
func reboundVolumes(w *planner) {
	c := w.c
	rebound := reboundVoters(c)
	if len(rebound) == 0 {
		return
	}
	notice := reboundNotice(w.c, names(rebound))
	switch {
	case c.Hibernated():
		w.report(reasons.Wait(v1alpha1.ReasonVolumeRebound, notice).Do(reasons.WakeToInspect))
	case !dependsOnRebound(c):
		if !c.Etcd.Listed {
			w.report(reasons.Wait(v1alpha1.ReasonReplacingMember, notice).
				Then("It will be replaced once the other members have a quorum"))
		}
	case agreedTo(c, uninspectedLoss(c)) && !restorePending(c) && !asksAgain(c):
		w.report(reasons.Wait(v1alpha1.ReasonRecovering, "spec.recovery approves continuing from the newest log, so the "+
			"members are being stopped to inspect their volumes").Blocking(membership | cleanup | caRotation | leadership))
		w.stopRebound()
	default:
		w.hold(membership | cleanup | caRotation | leadership) // once there is a plan, a later rule reports it
		if examine(c).loss == nil {
			w.report(reasons.Wait(v1alpha1.ReasonVolumeRebound, notice).
				Do(reasons.ReviewReboundPlan.With(c.Object.Name, c.Object.Namespace)))
		}
	}
}

// stopRebound deletes the Pods on rebound volumes, which are never created again. Invariant: the user agreed to a
// recovery from exactly these volumes, and every volume is kept.
func (w *planner) stopRebound() {
	const why = "spec.recovery approves it, and its volume is kept"
	for _, m := range w.c.MembersWith(state.Member.Rebound) {
		if m.Pod != nil && !m.Pod.Terminating && !beingFilled(m) && m.Volume.Endangered() == "" && w.c.OperatorImage != "" {
			w.propose(creation, steps.DeletePod{Name: m.Name, UID: m.Pod.UID, Why: why}, v1alpha1.ReasonRecovering, why)
		}
	}
}

// asksAgain reports whether the volumes have been read, and the consent that was given before does not cover the plan.
func asksAgain(c *state.Cluster) bool {
	loss := examine(c).loss
	return loss != nil && (undecided(*loss) || !agreedTo(c, *loss))
}

// copiedPods deletes the Pods of a cluster in another namespace. Those from an earlier release would join it. They are
// not members here, so a pause does not cover them.
// Invariant: every PVC is kept, and no Pod is deleted while a tool may be restoring files through it.
func copiedPods(w *planner) {
	copies := w.c.Leftovers.Copies
	for _, p := range copies {
		if !p.Terminating && !p.Initializing {
			w.ensure(steps.DeleteHelper{Name: p.Name, UID: p.UID})
		}
	}
	if len(copies) > 0 && len(w.c.Pods()) == 0 && dependsOnRebound(w.c) {
		w.report(reasons.Wait(v1alpha1.ReasonVolumeRebound, "the Pods are copies from namespace "+copies[0].From+
			", and are deleted once their init containers have finished").
			Do(reasons.ReviewReboundPlan.With(w.c.Object.Name, w.c.Object.Namespace)).Blocking(everything))
		w.end()
	}
}

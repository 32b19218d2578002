package plan

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// podMetadata updates the labels and annotations of running Pods, which causes no disruption.
func podMetadata(w *planner) {
	for _, m := range w.c.Members {
		if m.Pod == nil || m.Pod.Terminating {
			continue
		}
		if edit(w.c, m).Metadata {
			w.ensure(steps.ApplyPodMetadata{Member: m.Name, PodUID: m.Pod.UID})
		}
	}
}

// outliving keeps the PDB raised while a container whose image was changed is still running. Its Pod is about to be
// interrupted, and Kubernetes still counts it as available.
func outliving(w *planner) {
	for _, m := range w.c.Voters() {
		if m.Pod != nil && m.Outlived() && m.Pod.Ready {
			w.PDB.ProtectAll = true
		}
	}
}

// resize updates the CPU and memory of running Pods without a restart. It changes one at a time, and only while all
// others are healthy, because a limit that is too low kills etcd. A member whose node has no room blocks no other,
// because it may wait for days.
func resize(w *planner) {
	c := w.c
	if !c.Etcd.Listed {
		return
	}
	var wanting []state.Member
	for _, m := range c.Members {
		if wantsResize(rolloutTarget(c, m), m) {
			wanting = append(wanting, m)
		}
	}
	if w.reportFitsNoNode() {
		return
	}
	for _, m := range c.MembersWith(isResized) {
		w.report(reasons.Wait(v1alpha1.ReasonResizing, "the node of "+m.Name+" has not resized its CPU and memory yet ("+
			state.Truncate(m.Pod.Resize.Pending, maxHeard)+")").Of(m.Name))
		if failure := m.Pod.Resize.Failure; failure != "" {
			w.report(reasons.ResizeFailed.With(failure).Of(m.Name))
		}
	}
	if slices.ContainsFunc(c.Members, mayRunShort) { // it may get what the spec asks for by now, and no other
		wanting = slices.DeleteFunc(wanting, func(m state.Member) bool { return !mayRunShort(m) })
	}
	if len(wanting) == 0 {
		return
	}
	m := slices.MinFunc(wanting, func(a, b state.Member) int { return turn(c, a, b) })
	for _, other := range c.Voters() {
		if other.ID != m.ID && (other.Health != state.Healthy || !other.Pod.Ready) {
			w.report(reasons.Wait(v1alpha1.ReasonResizing,
				"CPU and memory of "+m.Name+" will be resized once "+other.Name+" is healthy and ready").Of(m.Name))
			return
		}
	}
	w.resizePod(m)
}

func (w *planner) resizePod(m state.Member) {
	const activity = v1alpha1.ReasonResizing
	switch {
	case w.forbids(membership):
	case w.makeCanary(m, activity):
		w.propose(membership, resizeStep(rolloutTarget(w.c, m), m), activity, "spec.podTemplate.spec.resources changed")
	case otherCanary(w.c, m) == "": // else that one may need a new Pod first
		w.report(reasons.Wait(activity, "CPU and memory of "+m.Name+" will be resized").Of(m.Name).Blocking(membership))
	}
}

func wantsResize(c *state.Cluster, m state.Member) bool {
	if m.Pod == nil || m.Pod.Terminating || !m.Pod.Running {
		return false
	}
	d := edit(c, m)
	return d.Resources && len(d.Recreate) == 0 && !unresizable(c, m, d)
}

// isResized reports whether the member's node has yet to change its CPU and memory.
func isResized(m state.Member) bool {
	return m.Pod != nil && m.Pod.Resize.Pending != "" && !m.Pod.Resize.Infeasible
}

// mayRunShort reports whether the member may run short of CPU or memory after its resize.
func mayRunShort(m state.Member) bool { return isResized(m) && !m.Pod.Resize.Harmless }

// reportFitsNoNode reports a member that can neither be resized nor recreated with the resources in the spec.
func (w *planner) reportFitsNoNode() bool {
	for _, m := range w.c.Voters() {
		if !fitsNoNode(w.c, m) {
			continue
		}
		w.report(reasons.NoRoom.With("the spec asks for more CPU or memory than the node of " + m.Name + " can provide"))
		w.report(reasons.Wait(v1alpha1.ReasonResizing, m.Name+" cannot be resized because no known node has the CPU and "+
			"memory that the spec asks for ("+cmp.Or(state.Truncate(m.Pod.Resize.Pending, maxHeard), whyNot(m))+")").
			Suggest(reasons.MakeRoomToResize))
		return true
	}
	return false
}

func whyNot(m state.Member) string {
	if m.Pod.Resize.TooLarge {
		return "refused"
	}
	return "requires a new Pod"
}

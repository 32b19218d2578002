package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// tidyPod proposes to delete a member's Pod that is not running and never will as it is: its containers have
// terminated, or it was created from an older template. It reports whether it did.
func (w *planner) tidyPod(m state.Member, activity string) bool {
	p := m.Pod
	if p == nil || p.Terminating {
		return false
	}
	if w.c.Ephemeral() && mayHoldData(w.c, m) {
		// Its data would be lost with it, so such a member is removed first, never just deleted.
		return w.patchStoppedPod(m, activity)
	}
	if !w.c.Ephemeral() && (m.Volume == nil || m.Volume.Vanishing() != "") {
		// Only the Pod still keeps the data: a PVC that is being deleted disappears with its last Pod.
		return false
	}
	if m.Rebound() && !p.Finished {
		return false // no other Pod would follow, and a backup tool may be restoring files through this one
	}
	why := hopelessPod(w.c, m)
	if why == "" {
		w.awaitAdmission(*p, activity)
		return false
	}
	kind := creation
	if p.Finished || p.Node == "" { // nothing that was made from the former spec has run, or will
		kind = revival
	}
	w.propose(kind, steps.DeletePod{Name: p.Name, UID: p.UID, Why: why}, activity,
		why)
	return true
}

// hopelessPod says why the Pod never will run as it is; empty when it may.
func hopelessPod(c *state.Cluster, m state.Member) string {
	p := m.Pod
	stopped := !p.Running && !m.Probe.Answered
	renewable := stopped && whyCannotStart(c, m) == ""
	switch {
	case p.Node == "" && p.Pinned != pin(c, m):
		return "it must be scheduled on a different node"
	case p.Finished && admissionRetryIn(c, *p) == 0:
		return "its containers have terminated permanently"
	case stopped && outdated(c, m):
		return "it is not running, and the spec has changed"
	case stopped && stuckAfterPatch(c, m):
		return "its new image does not start in place, and admission may treat a new Pod differently"
	case c.TLS.Outdated(*p) && whyCannotStart(c, m) == "" && (!c.Formed() || stopped):
		return "it must load the new CA bundle"
	case renewable && undialable(m):
		return "it is not running, and its peer URL was changed to https"
	case renewable && c.TLS.Remade(*p) && p.LastExit != nil:
		return "it is not running, and its CA bundle was recreated"
	default:
		return ""
	}
}

// awaitAdmission reports the pause.
func (w *planner) awaitAdmission(p state.Pod, activity string) {
	if rest := admissionRetryIn(w.c, p); rest > 0 {
		why := state.Truncate(p.Waiting, maxHeard)
		w.report(reasons.PodNotStarting.With(p.Node + " rejected it: " + why))
		w.report(reasons.Wait(activity, fmt.Sprintf("node %s refuses to run %s (%s)", p.Node, p.Name, why)).
			Then(fmt.Sprintf("The Pod is recreated every %s", admissionPause)))
		w.wakeAfter(rest)
	}
}

// mayHoldData reports whether an ephemeral member ran, or may have. Its container may have been stopped before it was
// seen serving, and without quorum it is unknown whether the others can do without it.
func mayHoldData(c *state.Cluster, m state.Member) bool {
	ran := m.Pod.Running || m.Pod.LastExit != nil || m.Pod.Restarts > 0
	return m.Started || m.RecordedStarted() || c.Formed() && !c.Etcd.Listed && ran
}

// patchStoppedPod gives the current image, CPU and memory to a Pod that is not running and holds its member's data. It
// stops nothing.
func (w *planner) patchStoppedPod(m state.Member, activity string) bool {
	c := member.ClusterFor(w.c, m.Name)
	if m.Pod.Running || m.Probe.Answered || m.Pod.Finished {
		return false
	}
	version := versionFor(c, m)
	d := difference(c, m, version)
	const why = "it is not running, and its %s"
	switch {
	case patchable(c, m, d, version):
		w.propose(creation, patchStep(c, m, version), activity, fmt.Sprintf(why, "image has changed"))
	case d.Resources && !unresizable(c, m, d):
		w.propose(creation, resizeStep(c, m), activity, fmt.Sprintf(why, "CPU and memory have changed"))
	default:
		return false
	}
	return true
}

func patchStep(c *state.Cluster, m state.Member, version string) steps.PatchPod {
	return steps.PatchPod{
		Member: m.Name, PodUID: m.Pod.UID, Volume: m.VolumeName(), Version: version,
		Image: member.Image(c, version),
	}
}

func resizeStep(c *state.Cluster, m state.Member) steps.ResizePod {
	return steps.ResizePod{
		Member: m.Name, PodUID: m.Pod.UID, Template: member.TemplateHash(member.Applied(c.Object, m.Pod.Version)),
	}
}

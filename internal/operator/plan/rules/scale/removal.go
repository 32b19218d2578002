package scale

import (
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// FinishRemoval completes a confirmed removal: it marks the member's volume as retired, so that it is never started
// again, and then deletes the Pod. Invariant: etcd's linearizable list lacks the member, so raft never lets it vote
// again, whatever its Pod and volume still do.
func FinishRemoval(w *planner.Planner) {
	c := w.Cluster
	if !c.Etcd.Listed {
		return
	}
	forgetRemovedMemberIDs(w)
	record := steps.RecordRetired{Diverged: c.ReportedWaits().HashesDiffer}
	for _, v := range c.Leftovers.Volumes {
		if !v.Retired {
			record.Volumes = append(record.Volumes, v.Name)
			record.Diverged = record.Diverged || slices.Contains(c.Latch.StaleVoters, v.MemberID)
		}
	}
	if len(record.Volumes) > 0 {
		w.Propose(planner.Cleanup, record, v1alpha1.ReasonScalingDown, "etcd no longer lists the member")
	}
	for _, p := range c.Leftovers.Pods {
		// The removal is enough: raft ignores the member from now on, even on an unreachable node.
		n, exists := c.Nodes[p.Node]
		lacksKubelet := (exists && !n.Ready) || (p.Node != "" && nodes.IsDeleted(c, p.Node))
		force := lacksKubelet || health.OutlivesGracePeriod(c, p)
		if !p.Terminating || (force && !p.Forced) {
			w.Propose(planner.Cleanup, steps.DeletePod{Name: p.Name, UID: p.UID, Why: "etcd no longer lists its member",
				Force: force}, v1alpha1.ReasonScalingDown, "etcd no longer lists its member")
		}
		removal := lingeringPodProblem(c, p)
		if !p.Terminating || c.VoterCount() <= c.Replicas() { // the next surplus member needs neither its slot nor its node
			removal.Blocks = planner.Membership
		}
		w.Report(removal)
	}
}

// forgetRemovedMemberIDs drops removed members from the list, in the bootstrap ConfigMap, of the members that were ever
// started. Counting them could make an intact majority seem lost. Invariant: etcd's member list was read after that
// ConfigMap, a member is listed before it is recorded, and a dropped member has no Pod or PVC left that could pass for
// a current member's while etcd's list is unavailable.
func forgetRemovedMemberIDs(w *planner.Planner) {
	if !w.Cluster.Formed() {
		return
	}
	removed := slices.DeleteFunc(slices.Clone(w.Cluster.Latch.Launched), w.Cluster.HasTraceOfMember)
	if len(removed) > 0 {
		w.Ensure(steps.TrimLaunched{Removed: removed})
	}
}

// lingeringPodProblem says why the Pod of a removed member still exists, and what an administrator can do.
func lingeringPodProblem(c *state.Cluster, pod state.Pod) reasons.Problem {
	p := reasons.Wait(v1alpha1.ReasonScalingDown, pod.Name+" is being removed").About(pod.Name)
	switch {
	case pod.Forced:
		p.Message += ", but finalizers block the deletion of its Pod"
		return p.Suggest(reasons.AwaitFinalizers)
	case c.Nodes == nil:
		return p.Suggest(reasons.ForceDeleteRemovedPod)
	}
	return p
}

// DeleteRetiredVolumes deletes the volumes of removed members once the cluster is healthy without them. Invariant: the
// volume's record says retired, which was written only after a linearizable list lacked its member.
func DeleteRetiredVolumes(w *planner.Planner) {
	c := w.Cluster
	if !c.Etcd.Listed || !c.AllVotersHealthy() || c.VoterCount() != c.Replicas() {
		return
	}
	for _, v := range c.Leftovers.Volumes {
		mayBeNeeded := v.Evidence || v.IsReboundToOtherPV()
		if v.Retired && !mayBeNeeded && !v.Terminating && !c.FormerPodHoldsSlot(v.Slot) {
			w.Propose(planner.Cleanup, steps.DeleteVolume{Name: v.Name, UID: v.UID}, v1alpha1.ReasonScalingDown,
				"the cluster is healthy without it")
		}
	}
}

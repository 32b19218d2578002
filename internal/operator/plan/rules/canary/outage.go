package canary

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// While the cluster is down, keeping the last template that worked protects no clients. So an edit of the spec that is
// made during an outage is tried on all members that are down, whatever the cause of the outage is. An edit from before
// the outage may be its cause, and is not given to more members. No edit is tried while the members may only be
// restarting.

// inOutage reports whether the cluster is down, and not only unreachable for the operator or stopped on request.
func inOutage(c *state.Cluster) bool {
	return c.Formed() && !c.Etcd.Serving && !c.Hibernated() && !health.MajorityReady(c)
}

// specEditedDuringOutage reports whether the spec edit that has just been observed was made while the cluster was
// already down. It is false if the spec still has an earlier edit that has failed while the cluster served.
func specEditedDuringOutage(c *state.Cluster) bool {
	earlier := c.Latch.Canaries
	return inOutage(c) && c.LastReport().Down && (earlier.Failure == nil || earlier.InOutage)
}

// membersAwaitingSpecEditInOutage names the members that should get a spec edit that was made during the outage, and
// have not been chosen for it yet. Once the edit has failed, only tryNewTemplateOnFailingPods tries it again. A Pod
// that is busy filling a new volume keeps its template, and with it its download.
func membersAwaitingSpecEditInOutage(c *state.Cluster) []string {
	canaries := c.Latch.Canaries
	if !canaries.InOutage || canaries.Failure != nil || !inOutage(c) || !templates.SpecValid(c) {
		return nil
	}
	names := state.Names(c.MembersWith(func(m state.Member) bool {
		return m.Health == state.Unhealthy && !isDownBecauseOfNodeOrVolume(c, m)
	}))
	if r := c.ActiveReseed(); r == nil ||
		(!r.HasDataOnNewVolume() && (r.SeedPod == nil || (r.SeedPod.Finished && r.SeedPod.Report == nil))) {
		names = append(names, state.NewCluster)
	}
	return slices.DeleteFunc(names, canaries.Has)
}

// majorityMayStillBeStarting reports whether a majority may still start with the last template that worked: their Pods
// have neither failed nor exceeded the usual start time. The result is true only within the usual start time after the
// spec edit, because Pods that keep being recreated always look new. It is false during a recovery or restore.
func majorityMayStillBeStarting(c *state.Cluster) bool {
	recent := func(t time.Time) bool { return c.Now.Sub(t) < quorumloss.UsualStartTime }
	starting := c.MembersWith(func(m state.Member) bool {
		return !m.Learner && !isDownBecauseOfNodeOrVolume(c, m) && memberStartFailure(c, m) == nil &&
			(m.Pod == nil || m.Pod.Ready || recent(m.Pod.Created) || recent(m.Pod.NotReadySince))
	})
	recovering := slices.ContainsFunc(c.Reseeds, func(r *state.Reseed) bool {
		return r == c.ActiveReseed() || (r.HasReplacedOldCluster(c.Latch) && !r.Finished)
	})
	// Without a quorum, a member whose Pod and PVC are gone is known only from the list of started members in the
	// bootstrap ConfigMap. One member in that list may have been a learner.
	voters := max(c.VoterCount(), len(c.Latch.Launched)-1)
	return !recovering && recent(c.Latch.Canaries.Since) && len(starting) >= quorum.Majority(voters)
}

// resetCanariesAfterOutage runs once the cluster serves again after an outage during which the spec was edited. Members
// that already have the new Pod template keep it. The others are left to a normal rollout.
func resetCanariesAfterOutage(w *planner.Planner) {
	c := w.Cluster
	c.Latch.Canaries.InOutage = false
	setCanaries(w, state.Names(c.MembersWith(func(m state.Member) bool {
		return c.Latch.Canaries.Has(m.Name) && m.Pod != nil && !templates.PodOutdated(c, m)
	})), c.Latch.Canaries.Rescued)
}

// ReportOutageEdit says why a spec edit that was made during an outage is not applied yet, and how the user can apply
// it to members that run without a quorum. The operator restarts no running member then, because an election may be
// about to succeed.
func ReportOutageEdit(w *planner.Planner) {
	c := w.Cluster
	if inOutage(c) && len(membersAwaitingSpecEditInOutage(c)) > 0 && majorityMayStillBeStarting(c) {
		at := c.Latch.Canaries.Since.Add(quorumloss.UsualStartTime)
		w.WakeAfter(at.Sub(c.Now))
		w.Report(reasons.Wait(v1alpha1.ReasonRollingOut, "members start with the last template that worked, and get the "+
			"edited spec if that fails, or by "+at.UTC().Format(time.RFC3339)))
	}
	stopped := func(m state.Member) bool { return m.Pod == nil || !m.Pod.Running || m.Pod.Terminating }
	if !inOutage(c) || !c.Latch.Canaries.InOutage || c.VoterCount() < len(c.Latch.Launched) ||
		slices.ContainsFunc(c.Members, stopped) {
		return
	}
	for _, m := range c.Members {
		if c.Latch.Canaries.Has(m.Name) && templates.PodOutdated(c, m) && remedy.SurvivesPodDeletion(c, m) {
			w.Report(reasons.Wait(v1alpha1.ReasonQuorumLost, m.Name+" gets the edited spec only with a new Pod").
				Do(reasons.RestartPod.With(c.Object.Namespace, m.Name)))
			return
		}
	}
}

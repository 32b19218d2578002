package repair

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures"
)

// ReportUnmetRequests reports replacement requests that cannot be carried out now.
func ReportUnmetRequests(w *planner.Planner) {
	c := w.Cluster
	asked := c.Object.Annotations[v1alpha1.AnnotationReplaceMember]
	if asked == "" || !c.Etcd.Listed {
		return
	}
	id, err := metadata.ParseID(asked)
	switch m := c.MemberByID(id); {
	case err != nil:
		w.Report(reasons.Wait(v1alpha1.ReasonInvalidSpec, fmt.Sprintf("the annotation %s is invalid: %q is not a member ID",
			v1alpha1.AnnotationReplaceMember, state.Truncate(asked, state.MaxQuoted))).
			Do(reasons.ChooseOrRemove.With(memberIDs(c))))
	case m == nil: // see CheckReplaceMemberAnnotation
	case health.NeedsRestartThatLosesData(c, *m): // it is replaced once all others are healthy
	case m.Health == state.Unknown:
		w.Report(reasons.Wait(v1alpha1.ReasonMovingMember, m.Name+" "+m.Reason).Of(m.Name).
			Then("It will be replaced as requested once its health is known"))
	case m.Health == state.Unhealthy && health.LossOf(c, *m).Why == "" && health.IsLoadingData(c, *m):
		w.Report(reasons.Wait(v1alpha1.ReasonMovingMember, m.Name+" is starting").Of(m.Name).
			Then("It will be replaced as requested once it is healthy"))
	case m.Health == state.Unhealthy && health.LossOf(c, *m).Why == "":
		// A running member that may be needed is not removed for a problem that may be temporary.
		w.Report(reasons.Wait(v1alpha1.ReasonMovingMember, m.Name+" "+m.Reason).Of(m.Name).
			Then(fmt.Sprintf("It will be replaced as requested once it is healthy or has not been ready for %s",
				health.RequestPatience)))
	}
}

// CheckReplaceMemberAnnotation notes a replace-member annotation whose ID belongs to no member. That is also true of a
// valid request, from the removal of its member until the replacement is complete, so this check is silent while the
// operator is busy.
func CheckReplaceMemberAnnotation(c *state.Cluster, report planner.Reporter) {
	asked := c.Object.Annotations[v1alpha1.AnnotationReplaceMember]
	if id, err := metadata.ParseID(asked); err == nil && c.Etcd.Listed && c.MemberByID(id) == nil {
		report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"the annotation "+v1alpha1.AnnotationReplaceMember+" names "+asked+", but no member has this ID now").
			Suggest(reasons.ChooseMemberToReplace.With(memberIDs(c))))
	}
}

// ReplaceDuringScaleUp puts a requested replacement before the rest of a scale-up, which may be stalled. The last voter
// that was added stands in for the old one. Invariant: the removal leaves at least three voters, which tolerate as many
// failures as the current voters do.
func ReplaceDuringScaleUp(w *planner.Planner) {
	c := w.Cluster
	asked := c.MembersWith(func(m state.Member) bool { return !m.Learner && health.ReplacementRequested(c, m) })
	if len(asked) == 0 || !c.Etcd.Listed || c.VoterCount() >= c.Replicas() || health.LacksFormerVoter(c) ||
		!c.AllVotersHealthy() {
		return
	}
	const why = "its replacement was requested"
	m, p := asked[0], reasons.Wait(v1alpha1.ReasonMovingMember, asked[0].Name+" will be replaced because "+why)
	if rest := health.ProjectQuorum(c, quorum.Remove, m.ID); rest.Voters >= 3 &&
		rest.FailureTolerance() >= health.ProjectQuorum(c, quorum.None, 0).FailureTolerance() {
		procedures.RemoveMember(w, m, v1alpha1.ReasonMovingMember, why)
		w.Report(p.Of(m.Name).Blocking(planner.Membership))
	} else if l := c.Learner(); l != nil && l.Health != state.Healthy {
		w.Report(p.Of(m.Name).Then("To keep its redundancy, the cluster first needs " + l.Name + " as another voter"))
	}
}

// memberIDs lists the members with their IDs.
func memberIDs(c *state.Cluster) string {
	var list []string
	for _, m := range c.Members {
		list = append(list, fmt.Sprintf("%s (%s)", metadata.FormatID(m.ID), m.Name))
	}
	return strings.Join(list, ", ")
}

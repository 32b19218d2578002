package repair

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// requestReplacementDryRun asks for a dry run that shows whether Kubernetes would admit the member's replacement,
// unless the result is already known. The decision is then provisional, and is planned again with the result. Like the
// replacement itself, the dry run tries the last template that worked first, and then the spec's.
func requestReplacementDryRun(w *planner.Planner, m state.Member) {
	c := w.Cluster
	if c.ReplacementDryRun != nil {
		return
	}
	l := launch.Prepare(c, state.Member{Name: m.Name, Slot: m.Slot, ID: m.ID, Learner: true})
	l.Start.Template, l.Start.HeldClass = "", nil // a replacement that has room keeps its template's class
	launches := []steps.Launch{l}
	if member.Unproven(c) {
		l.Start.Template = c.Latch.Template
		launches = []steps.Launch{l, launches[0]}
	}
	w.Signals.Needs.Replacement = launches
}

// describeReplacementObstacle is a sentence about what keeps the member's replacement from starting; empty if neither a
// dry run nor a placeholder Pod shows that.
func describeReplacementObstacle(c *state.Cluster, m state.Member) string {
	if c.ReplacementDryRun.Refuses() {
		return "The dry run of a new member failed: " + c.ReplacementDryRun.Refusal
	}
	if _, asks := health.PlaceholderPodDueAt(c, m); asks {
		return nodes.DescribePlaceholder(c, m)
	}
	return ""
}

// reportReplacementNeedsNode reports a member that is down but does not count as lost yet, and whose replacement would
// need a new node.
func reportReplacementNeedsNode(w *planner.Planner, m state.Member, what string) {
	c, next := w.Cluster, "Unless it recovers, it will be replaced once there is room"
	shortage := describeReplacementObstacle(c, m)
	if shortage == "" {
		shortage = "No existing node could run a new member"
	}
	if at, asks := health.PlaceholderPodDueAt(c, m); asks && at.After(c.Now) {
		next = "Unless it recovers, a placeholder Pod asks for a node after " + at.UTC().Format(time.RFC3339)
	}
	what += ". " + shortage
	reportOverdueReplacement(w, m, what)
	p := reasons.AwaitedMember.With(what).About(m.Name).Then(next)
	p.Deadline = health.LossOf(c, m).CountsAt
	w.WaitUntil(p.Deadline)
	w.Report(p.Blocking())
}

// reportDownMemberNotReplaced asks for action about a member that has been down for long enough to be replaced, but is
// kept because its volume may return.
func reportDownMemberNotReplaced(w *planner.Planner, m state.Member, what, why string) {
	c := w.Cluster
	if shortage := describeReplacementObstacle(c, m); shortage != "" {
		what += ". " + shortage
	}
	if c.ReplacementDryRun.Refuses() {
		w.WakeAfter(dryRunRetry)
	}
	if c.ReplacementDryRun.Refuses() && c.ReplacementDryRun.Unanswered {
		w.Report(reasons.Wait(v1alpha1.ReasonMemberUnhealthy, what).Of(m.Name).Then(why))
		return
	}
	w.Report(reasons.Wait(v1alpha1.ReasonMemberLost, what).About(m.Name).Then(why).Do(noRoomForReplacementAdvice(c, m)))
}

// dryRunRetry is how soon a dry run is repeated. No event signals a changed quota or policy.
const dryRunRetry = 15 * time.Second

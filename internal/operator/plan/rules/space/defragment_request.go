package space

import (
	"fmt"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// defragmentOnRequest defragments the members that owe a requested defragmentation, and reports whether there are any.
// Only the thresholds, the backoff, the mode and the window do not apply.
func defragmentOnRequest(w *planner.Planner, o v1alpha1.Defragmentation) bool {
	c := w.Cluster
	reportRequestThatIsNotDue(w)
	due := c.MembersWith(c.IsDefragmentationRequested)
	if len(due) == 0 {
		return false
	}
	waits := "the requested defragmentation of " + state.JoinNames(due) + " waits"
	switch {
	case c.VoterCount() == 1 && !ptr.Deref(o.SingleMember, false):
		w.Report(reasons.Note(v1alpha1.ReasonDefragmenting, waits+", because the only member would be down meanwhile").
			Suggest(reasons.AllowSingleMemberDefragmentation).AtRest())
	case isClusterHealthyAndIdle(w):
		defragmentNext(w, due)
	default:
		w.Report(reasons.Note(v1alpha1.ReasonDefragmenting, waits+" until all members are healthy, and nothing else "+
			"is in progress"))
	}
	return true
}

func reportRequestThatIsNotDue(w *planner.Planner) {
	c := w.Cluster
	switch asked, at := c.Object.Annotations[v1alpha1.AnnotationDefragment], c.DefragmentationRequest(); {
	case asked != "" && at.IsZero():
		w.Report(reasons.Note(v1alpha1.ReasonAsSpecified, fmt.Sprintf("the annotation %s has no effect, because %q is not "+
			"a timestamp such as 2026-11-30T12:00:00Z", v1alpha1.AnnotationDefragment, state.Truncate(asked, state.MaxQuoted))))
	case c.Now.Before(at):
		w.Report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"a defragmentation is scheduled for "+at.UTC().Format(time.RFC3339)))
		w.WakeAfter(at.Sub(c.Now))
	}
}

func reasonForDefragmentation(c *state.Cluster, m state.Member) string {
	if c.IsDefragmentationRequested(m) && !c.Fragmented(m) {
		return "the annotation " + v1alpha1.AnnotationDefragment + " asks for it"
	}
	return "much of its database file is unused"
}

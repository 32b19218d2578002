package recovery

import (
	"fmt"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckGivenUpWrites says how to get the writes that the last recovery left behind, until spec.recovery is removed.
func CheckGivenUpWrites(c *state.Cluster, report planner.Reporter) {
	consent := c.Object.Spec.Recovery
	for _, r := range c.Reseeds {
		if consent == nil || consent.QuorumLossID != r.Loss.ID || !r.Switched(c.Latch) {
			continue
		}
		chosen := ptr.Deref(r.Loss.ChosenSource(), state.DataSource{Name: state.EmptySource})
		if ahead := r.Loss.SourceAheadOf(chosen); ahead != nil {
			report(reasons.Note(v1alpha1.ReasonAsSpecified, fmt.Sprintf("the recovery gave up revisions %d to %d, which %s has",
				chosen.Revision+1, ahead.Revision, placeOf(*ahead))).Suggest(reasons.FetchGivenUpWrites))
		} else if unread := r.Loss.SourceNames(v1alpha1.SourceUnknown); len(unread) > 0 {
			report(reasons.Note(v1alpha1.ReasonAsSpecified, fmt.Sprintf("the recovery could not read %s, which may have "+
				"writes after revision %d", state.Abbreviate(unread), chosen.Revision)).Suggest(reasons.FetchGivenUpWrites))
		}
	}
}

// placeOf names a source after the recovery, when the name of its member refers to a new one.
func placeOf(s state.DataSource) string {
	if s.Volume != nil {
		return "PVC " + s.Volume.Volume
	}
	return "lineage " + s.Lineage + " of " + s.Name
}

// CheckKeptReboundVolumes names the rebound volumes of replaced members. The operator did not put the data there, so it
// never deletes them.
func CheckKeptReboundVolumes(c *state.Cluster, report planner.Reporter) {
	var kept []string
	for _, v := range c.Leftovers.Volumes {
		if v.Rebound() && v.Retired && !v.Terminating {
			kept = append(kept, v.Name)
		}
	}
	if len(kept) > 0 {
		report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"these restored PVCs are no longer used, and you can delete them: "+state.Abbreviate(kept)))
	}
}

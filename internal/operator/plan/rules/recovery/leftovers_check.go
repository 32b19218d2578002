package recovery

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckGivenUpWrites says how to get the writes that the last recovery left behind, until spec.recovery is removed.
func CheckGivenUpWrites(c *state.Cluster, report planner.Reporter) {
	if text := describeGivenUpWrites(c); text != "" {
		report(reasons.Note(v1alpha1.ReasonAsSpecified, text).Suggest(reasons.FetchGivenUpWrites))
	}
}

// describeGivenUpWrites says where the writes are that the recovery in spec.recovery left behind, or is empty.
func describeGivenUpWrites(c *state.Cluster) string {
	i := slices.IndexFunc(c.Reseeds, func(r *state.Reseed) bool {
		consent := c.Object.Spec.Recovery
		return consent != nil && consent.QuorumLossID == r.Loss.ID && r.HasReplacedOldCluster(c.Latch)
	})
	if i < 0 {
		return ""
	}
	loss := c.Reseeds[i].Loss
	chosen := ptr.Deref(loss.ChosenSource(), state.DataSource{Name: state.EmptySource})
	rival := slices.IndexFunc(loss.Sources, func(s state.DataSource) bool { return s.Name == chosen.Rival.Source })
	switch ahead, unread := loss.SourceAheadOf(chosen), loss.SourceNames(v1alpha1.SourceUnknown); {
	case rival >= 0:
		other := loss.Sources[rival]
		other.Lineage = cmp.Or(chosen.Rival.Lineage, other.Lineage)
		return "the recovery gave up any writes that only " + describeDataLocation(other) + " has"
	case ahead != nil:
		return fmt.Sprintf("the recovery gave up revisions %d to %d, which %s has", chosen.Revision+1, ahead.Revision,
			describeDataLocation(*ahead))
	case len(unread) > 0:
		return fmt.Sprintf("the recovery could not read %s, which may have writes after revision %d",
			state.Abbreviate(unread), chosen.Revision)
	default:
		return ""
	}
}

// describeDataLocation names a data source in messages after the recovery. A volume is named by its PVC, because the
// member's name now refers to a new member.
func describeDataLocation(s state.DataSource) string {
	if s.Volume != nil {
		return "PVC " + s.Volume.Volume
	}
	return podresult.LineageName(s.Lineage, s.Name)
}

// CheckUnusedRestoredPVCs names the PVCs of replaced members that were bound to another PersistentVolume than the
// recorded one (rebound), as after a restore by a backup tool. The operator did not put the data there, so it never
// deletes them. The check is silent while such a volume may hold writes that a recovery gave up.
func CheckUnusedRestoredPVCs(c *state.Cluster, report planner.Reporter) {
	var kept []string
	for _, v := range c.Leftovers.Volumes {
		if v.IsReboundToOtherPV() && v.Retired && !v.Terminating {
			kept = append(kept, v.Name)
		}
	}
	if len(kept) > 0 && describeGivenUpWrites(c) == "" {
		report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"these restored PVCs are no longer used, and you can delete them: "+state.Abbreviate(kept)))
	}
}

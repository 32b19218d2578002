package status

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/operator/backups"
)

// unrestorable says why the newest state cannot be restored with the Secrets as they are; nil if nothing shows that.
func (v archiveView) unrestorable() *reasons.Problem {
	switch r := v.Report; {
	case v.Secrets.Problem != nil, r == nil:
		return v.Secrets.Problem
	case r.NeedsKey(), v.Secrets.LackAll(v.SnapshotKeyIDs), len(v.SnapshotKeyIDs) > 0 && v.Object.Spec.Encryption == nil:
		return new(reasons.KeyMissing.With("the newest state is encrypted with a key that is missing, and cannot be " +
			"restored until the next full copy is stored").Do(backups.AddKey(v.Object)))
	case r.Unreadable && v.Stopped != nil:
		return new(v.Destination().Explain(v1alpha1.ReasonNotStored, "the backups cannot be read: ", *v.Stopped))
	default:
		return nil
	}
}

// olderLocked asks for the key of older backups. It stops after a day, like the alert for any gap, because the key may
// be lost or revoked.
func (v archiveView) olderLocked(gaps []v1alpha1.ArchiveGap) reasons.Problems {
	if v.Report == nil || v.Report.Locked == nil || v.unrestorable() != nil {
		return nil
	}
	h := *v.Report.Locked
	if !slices.ContainsFunc(NewGaps(gaps, v.Now), func(g v1alpha1.ArchiveGap) bool { return g.From.Equal(gap(h).From) }) {
		return nil
	}
	return reasons.Problems{reasons.KeyMissing.With(fmt.Sprintf("backups from %s to %s are encrypted with a key that is "+
		"missing. Newer ones do not need it", timeText(h.From), timeText(h.To))).Do(backups.AddKey(v.Object))}
}

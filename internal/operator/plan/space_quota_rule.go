package plan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// quotaEdit holds back an edit of the quota that would have etcd refuse all writes, or fill a volume. The alarm NOSPACE
// that one member raises is the whole cluster's (server/etcdserver/apply, "applierV3Capped"), so a quota below the
// database of any member reaches none; see quotaToGive. What fits once the file is defragmented is defragmented first.
func quotaEdit(w *planner) {
	c := w.c
	held := c.MembersWith(func(m state.Member) bool { return quotaOnHold(c, m) })
	if len(held) == 0 {
		return
	}
	quota := wantedQuota(c)
	above := crowding(c, quota)
	asks := fmt.Sprintf("the new quota of %s, and with it the change to %s, is on hold: ", state.FormatBytes(quota),
		editsOf(c, held))
	data := slices.DeleteFunc(slices.Clone(above), func(m state.Member) bool {
		return !m.Probe.Answered || percent(m.Probe.DBSizeInUse, quota) < highPercent
	})
	switch {
	case len(above) == 0:
		w.report(reasons.Wait(v1alpha1.ReasonVolumeGrowing,
			asks+"the smallest volume has only "+state.FormatBytes(quotaSize(c))))
	case len(data) > 0:
		field := "etcd.quotaBackendBytes"
		if c.Ephemeral() {
			field += " or storage.ephemeral.sizeLimit"
		}
		w.report(reasons.Wait(v1alpha1.ReasonInvalidSpec, fmt.Sprintf("%sthe data of %s uses more than %d%% of it", asks,
			namesOf(data), highPercent)).Do(reasons.ShrinkOrRaise.With(field)))
	case !c.AllVotersHealthy() || !c.Formed():
		w.report(reasons.Wait(v1alpha1.ReasonRollingOut,
			asks+"database files will be defragmented first, once all voters are healthy"))
	default:
		what, next := w.defragmentForQuota(above)
		w.report(reasons.Wait(v1alpha1.ReasonRollingOut, asks+what).Suggest(next))
	}
}

// editsOf names the other spec changes that are on hold with the quota.
func editsOf(c *state.Cluster, held []state.Member) string {
	var fields []string
	for _, m := range held {
		version, _ := target(c, m)
		d := difference(c, m, version)
		if fields = append(fields, d.Recreate...); d.Image {
			fields = append(fields, "etcd "+version)
		}
	}
	slices.Sort(fields)
	return strings.Join(slices.Compact(fields), ", ")
}

// defragmentForQuota defragments one member whose file is too large for the quota, and says what is pending. If the
// spec forbids that, or it does not help, it is left to an administrator.
func (w *planner) defragmentForQuota(above []state.Member) (what string, next reasons.Action) {
	c, names := w.c, namesOf(above)
	by := reasons.DefragmentManually.With(c.Object.Name, c.Object.Namespace)
	o := ptr.Deref(c.Maintenance().Defragmentation, v1alpha1.Defragmentation{})
	if ptr.Deref(o.Mode, v1alpha1.DefragmentationAutomatic) == v1alpha1.DefragmentationDisabled ||
		c.VoterCount() == 1 && !ptr.Deref(o.SingleMember, false) {
		return "the database file of " + names + " is too large, and maintenance.defragmentation does not allow " +
			"shrinking it", by
	}
	switch opens, known := windowOpens(c); {
	case !known:
		return "the database file of " + names + " is too large, and maintenance.window is invalid", reasons.NoAction
	case opens.After(c.Now):
		w.wakeAfter(opens.Sub(c.Now))
		return "the database file of " + names + " will be defragmented when the maintenance window opens, at " +
			opens.UTC().Format(time.RFC3339), reasons.NoAction
	}
	for _, m := range above {
		switch {
		case room(m) < 0:
			return m.Name + " cannot be defragmented because its volume has no space for a copy of the data",
				reasons.MakeRoom.With(largerVolumes(c))
		case recently(c, m.Defragmentation, operationRetry):
			w.wakeAfter(operationRetry - c.Now.Sub(m.Defragmentation.Ended))
			return "the database file of " + m.Name + " is still too large" + because(m.Defragmentation), by
		}
	}
	m := w.lastLeader(above)
	if regainsLeadership(c, m) {
		return m.Name + " is the leader and will be defragmented once another voter is on a node that is not cordoned",
			reasons.NoAction
	}
	w.defragment(m, v1alpha1.ReasonRollingOut, "its file is too large for the new quota")
	return "database files will be defragmented first: " + names, reasons.NoAction
}

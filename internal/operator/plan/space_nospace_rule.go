package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// noSpace makes a cluster that has reached its quota accept writes again, as far as it is allowed to. Larger volumes
// give a larger quota, unused space is reclaimed one member at a time, and history is compacted only if the spec allows
// it. The alarm is disarmed once every member is well below its quota. Until then only lost members are removed.
func noSpace(w *planner) {
	var raised []state.Alarm
	var names []string
	for _, a := range w.c.Etcd.Alarms {
		if a.Means().QuotaReached {
			raised, names = append(raised, a), append(names, a.Member)
		}
	}
	if len(raised) == 0 {
		return
	}
	if slices.ContainsFunc(w.c.Members, func(m state.Member) bool { return corrupt(w.c, m) }) {
		// etcd compacts nothing before that is settled (server/etcdserver/apply/corrupt.go, Compaction).
		w.report(reasons.Wait(v1alpha1.ReasonAlarm, abbreviate(names)+" has reached its quota").About(reasons.Corruption).
			Then("The member with corrupt data must be replaced first, so do not disarm any alarm yet"))
		return
	}
	full := reasons.Wait(v1alpha1.ReasonAlarm, abbreviate(names)+" has reached its quota, so etcd is rejecting writes")
	if above := aboveQuota(w.c); len(above) == 1 && above[0].Learner {
		// etcd defragments no learner (server/etcdserver/api/v3rpc/util.go, isRPCSupportedForLearner).
		w.report(full.Then("Learner " + above[0].Name + " will be defragmented once it is promoted"))
		return
	}
	if !replacing(w.c) {
		full.Blocks = membership
	}
	w.report(full.Then(w.makeSpace(raised)))
}

// replacing reports whether a member is lost or its replacement is joining. Restarts for a larger quota and
// defragmentation wait for that. With two voters, neither can be restarted until there is a third.
func replacing(c *state.Cluster) bool {
	return c.Learner() != nil || c.VoterCount() == 2 ||
		slices.ContainsFunc(c.Voters(), func(m state.Member) bool { return lost(c, m) != "" })
}

// makeSpace takes the next step that helps, and says what it is or what an administrator must do.
func (w *planner) makeSpace(raised []state.Alarm) string {
	c := w.c
	if w.forbids(membership) || !c.Etcd.Listed {
		return "Another operation must finish first"
	}
	above := aboveQuota(c)
	if silent := silentMembers(c); silent != "" {
		return "The operator continues once " + silent + " responds"
	}
	if len(above) == 0 {
		w.disarm(raised)
		return "Space is available again, and the alarm is being disarmed"
	}
	full := c.MembersWith(func(m state.Member) bool { return dataFillsQuota(c, m) })
	if len(full) > 0 && expanding(c) {
		return "The quota will grow once the volumes are expanded"
	}
	// A quota sized for volumes that are still being expanded would let them fill up, and a restart would lose ephemeral
	// data.
	if small := belowWantedQuota(c); len(small) > 0 && !expanding(c) && !c.Ephemeral() {
		return w.raiseQuota(small)
	}
	unseen := c.MembersWith(func(m state.Member) bool { return freedUnseen(c, m) })
	switch {
	case len(full) == 0:
		return w.defragmentAbove(above)
	case !c.MayCompact():
		return w.askForSpace(full, "")
	case !c.Etcd.History.Compacted:
		return w.compact(full)
	case len(unseen) > 0:
		return w.defragmentAbove(unseen)
	default:
		return w.askForSpace(full, "")
	}
}

// freedUnseen reports whether a compaction may have freed more space than the member reports. Pages count as used until
// later writes, and there are none now (bbolt, Stats.FreePageN, excludes pending pages). One defragmentation after the
// compaction reveals it. Expiring leases cause one compaction after another, so the member gets time to serve reads.
func freedUnseen(c *state.Cluster, m state.Member) bool {
	const bytesPerSecond = 16 << 20 // a third of the rate of a slow defragmentation
	rest := time.Duration(m.Probe.DBSize/bytesPerSecond) * time.Second
	return m.Probe.Answered && percent(m.Probe.DBSize, m.Quota()) >= highPercent &&
		(m.Defragmentation.Ended.IsZero() || m.Defragmentation.Err != "" ||
			beforeCompaction(c, m) && !recently(c, m.Defragmentation, rest))
}

// beforeCompaction reports whether the member's last defragmentation ended before the last compaction.
func beforeCompaction(c *state.Cluster, m state.Member) bool {
	return m.Defragmentation.Ended.Before(c.Etcd.Compaction.Ended)
}

// disarm proposes to disarm an alarm. Invariant: every reachable member is well below its quota, so that etcd does not
// raise it again immediately; that is checked live.
func (w *planner) disarm(raised []state.Alarm) {
	for _, a := range raised {
		if a.ID != 0 {
			w.propose(membership, steps.DisarmAlarm{Type: a.Type, Member: a.ID}, v1alpha1.ReasonAlarm,
				"space is available again")
		}
	}
}

// raiseQuota restarts a member whose quota is smaller than the spec and the volumes allow by now.
func (w *planner) raiseQuota(small []state.Member) string {
	m := w.lastLeader(small)
	w.restart(m, v1alpha1.ReasonAlarm, "it must load a larger quota")
	return fmt.Sprintf("Members are restarting one at a time with a quota of %s: %s", state.FormatBytes(quotaToGive(w.c)),
		namesOf(small))
}

// defragmentAbove reclaims unused space. The data itself fits in every member that is above its quota.
func (w *planner) defragmentAbove(above []state.Member) string {
	var rested []state.Member
	for _, m := range above {
		if m.Learner {
			continue // once it votes; see noSpace
		}
		if room(m) < 0 && expanding(w.c) {
			return m.Name + " will be defragmented once its volume is expanded"
		}
		if room(m) < 0 {
			w.report(reasons.DatabaseFull.About(m.Name).Do(reasons.GrowToDefragment.With(largerVolumes(w.c))))
			return m.Name + " can be defragmented once its volume is larger: " + largerVolumes(w.c).String()
		}
		freed := m.Defragmentation.Err == "" && percent(m.Probe.DBSize-dataSize(w.c, m), m.Quota()) > 0
		if freed || !recently(w.c, m.Defragmentation, operationRetry) || beforeCompaction(w.c, m) {
			rested = append(rested, m)
		}
	}
	if len(rested) == 0 {
		w.wakeAfter(operationRetry)
		return w.askForSpace(above, ", because a defragmentation did not help"+because(above[0].Defragmentation))
	}
	m := w.lastLeader(rested)
	w.defragment(m, v1alpha1.ReasonAlarm, "its database file has reached the quota, and much of it is unused")
	return "Members are being defragmented one at a time: " + namesOf(rested)
}

// compactionRest is the shortest time between two compactions, and compactionRetry the time after one that failed.
const (
	compactionRest  = 10 * time.Second
	compactionRetry = time.Minute
)

// compact drops history. Invariant: the spec permits it; only what was overwritten or deleted, and is older than the
// revisions to keep, is lost. Whether that is still so is looked at live.
func (w *planner) compact(full []state.Member) string {
	c := w.c
	last, rest := c.Etcd.Compaction, compactionRest
	if last.Err != "" {
		rest = compactionRetry
	}
	switch {
	case !c.Etcd.History.Known:
		return "Its history will be compacted once etcd reports its latest revision"
	case recently(c, last, rest):
		w.wakeAfter(last.Ended.Add(rest).Sub(c.Now))
		w.askForSpace(full, "")
		return "Its history was compacted" + because(last) + ", and will be compacted again shortly"
	}
	consent := "maintenance.compactOnNoSpace"
	if c.AutoCompactionPending() {
		consent = "etcd.autoCompaction"
	}
	w.propose(membership, steps.Compact{Keep: c.KeepRevisions()}, v1alpha1.ReasonAlarm,
		"the data and its history fill the quota, and "+consent+" is set")
	return fmt.Sprintf("Its history is being compacted, keeping the latest %s",
		state.Count(int(c.KeepRevisions()), "revision"))
}

// askForSpace reports what an administrator can do when the operator is not allowed to act, or its actions do not help.
// It returns a short form.
func (w *planner) askForSpace(full []state.Member, why string) string {
	c := w.c
	todo := []reasons.Action{reasons.DeleteAndCompact}
	switch {
	case c.Etcd.History.MostlyCurrent: // keeping less history would not help
	case !c.MayCompact() && c.AutoCompaction() == nil:
		todo = []reasons.Action{reasons.SetAutoCompaction, todo[0], reasons.CompactOnNoSpace}
	case !c.MayCompact():
		todo = append(todo, reasons.ShortenRetention, reasons.CompactOnNoSpace)
	case c.KeepRevisions() > 1:
		todo = append(todo, reasons.LowerKeepRevisions)
	}
	w.report(reasons.DatabaseFull.About(namesOf(full)).Do(spaceAction(c, todo)))
	if why != "" {
		todo = []reasons.Action{reasons.DeleteData}
	}
	return reasons.Either(append(todo, largerQuota(c)...)...).String() + why
}

// aboveQuota are the members whose database file takes too much of their quota for the alarm to be disarmed.
func aboveQuota(c *state.Cluster) []state.Member {
	return c.MembersWith(func(m state.Member) bool {
		return m.Probe.Answered && (m.Quota() == 0 || percent(m.Probe.DBSize, m.Quota()) >= highPercent)
	})
}

func dataFillsQuota(c *state.Cluster, m state.Member) bool {
	return m.Probe.Answered && (m.Quota() == 0 || percent(dataSize(c, m), m.Quota()) >= highPercent)
}

// dataSize is how many bytes the member's data takes. Until the next write, only the member that was asked to compact
// reports what that has freed (server/etcdserver/v3_server.go, Compact). All members hold the same data at one
// revision, so a much smaller size counts for all.
func dataSize(c *state.Cluster, m state.Member) int64 {
	const much = 10 // percent of the quota
	size := m.Probe.DBSizeInUse
	for _, other := range c.Voters() {
		if p := other.Probe; p.Answered && p.Revision == m.Probe.Revision && p.DBSizeInUse > 0 &&
			percent(m.Probe.DBSizeInUse-p.DBSizeInUse, m.Quota()) >= much {
			size = min(size, p.DBSizeInUse)
		}
	}
	return size
}

// silentMembers names the members that may be running but do not report their size. One that is known to be down does
// not count: if it restarts above its quota, it raises the alarm again.
func silentMembers(c *state.Cluster) string {
	return namesOf(c.MembersWith(func(m state.Member) bool {
		return !m.Probe.Answered && m.Pod != nil && (m.Health == state.Unknown || m.Pod.Running)
	}))
}

func belowWantedQuota(c *state.Cluster) []state.Member {
	return c.MembersWith(func(m state.Member) bool {
		return !m.Learner && m.Pod != nil && m.Pod.Quota > 0 && m.Pod.Quota < quotaToGive(c)
	})
}

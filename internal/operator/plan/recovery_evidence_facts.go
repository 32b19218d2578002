package plan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// examination is what is known about a quorum that may be permanently lost.
type examination struct {
	// loss is proven; nil otherwise.
	loss *state.QuorumLoss
	// unknown says what has to be known before it can be.
	unknown reasons.Problems
	// inspect are the volumes to inspect, and stale are the inspection Pods whose reports are outdated.
	inspect []steps.InspectVolume
	stale   []string
	wake    time.Duration
}

// doubt adds something that must be known first, and that resolves itself.
func (e *examination) doubt(format string, args ...any) {
	e.needs(reasons.NoAction, format, args...)
}

// needs adds a doubt that an administrator must resolve before the loss can be judged.
func (e *examination) needs(do reasons.Action, format string, args ...any) {
	e.unknown = append(e.unknown, reasons.Wait(v1alpha1.ReasonQuorumLost, fmt.Sprintf(format, args...)).Do(do))
}

// judge compares what is left with the voters that the newest log names.
func (e *examination) judge(c *state.Cluster, left []state.Member, reports map[uint64]state.DataReport) {
	loss := state.QuorumLoss{ClusterID: c.Latch.ClusterID}
	voters, names, broken := slices.Clone(c.Latch.Launched), memberNames(c), []string{}
	useless := map[uint64]state.Missing{}
	newest := state.DataReport{}
	for _, m := range left {
		r := reports[m.ID]
		switch why := unusableData(m, r); {
		case why != "":
			broken = append(broken, m.Name+": "+why)
			useless[m.ID] = state.Missing{Volume: m.Volume.Name, Why: why}
			continue
		case r.Empty:
			useless[m.ID] = state.Missing{Volume: m.Volume.Name, Why: "its PVC " + m.Volume.Name + " holds no data"}
			continue
		case r.ClusterID != c.Latch.ClusterID || r.MemberID != m.ID:
			e.doubt("PVC %s contains the data of member %x of cluster %x", m.Volume.Name, r.MemberID, r.ClusterID)
			return
		}
		loss.Survivors = append(loss.Survivors, survivor(c, m, r))
		maps.Copy(names, r.Names)
		if newer(r, newest) || loss.Chosen != 0 && !newer(newest, r) && votes(r) && !votes(newest) {
			newest, voters, loss.Chosen = r, r.Voters, m.ID
		}
	}
	switch {
	case len(loss.Survivors) == 0 && len(broken) > 0:
		e.needs(reasons.RepairVolume, "the remaining data is not usable as it is: %s",
			state.Truncate(abbreviate(broken), 2*maxHeard))
		return
	case len(voters) == 0:
		e.doubt("the newest surviving log lists no voters")
		return
	}
	loss.Missing = missing(c, loss, voters, names, useless)
	requireConfirmationOfUnread(c, loss.Missing, reports)
	unplaced := slices.IndexFunc(loss.Missing, func(m state.Missing) bool { return m.NoNode })
	if len(loss.Survivors) == 0 && unplaced >= 0 {
		e.needs(reasons.BringNodeBackOrDeletePVC,
			"no node can attach the volume of PVC %s", loss.Missing[unplaced].Volume)
		return
	}
	if startable(loss, voters) >= quorum.Majority(len(voters)) {
		return // those that are left are a majority: they only have to run
	}
	loss.ID = records.LossID(loss)
	e.loss = &loss
}

// startable counts the surviving voters that can start again as themselves.
func startable(loss state.QuorumLoss, voters []uint64) int {
	n := 0
	for _, s := range loss.Survivors {
		n += rank(!s.Rebound && slices.Contains(voters, s.MemberID))
	}
	return n
}

// uninspectedLoss is the loss of a cluster that depends on rebound volumes, before any log is read. It has the same ID
// afterward, unless a volume turns out to be unusable.
func uninspectedLoss(c *state.Cluster) state.QuorumLoss {
	loss := state.QuorumLoss{ClusterID: c.Latch.ClusterID, Uninspected: true}
	var voters []uint64
	for _, m := range c.Members {
		if !m.Learner {
			voters = append(voters, m.ID)
		}
		if m.Volume != nil && goneForGood(c, m) == "" {
			loss.Survivors = append(loss.Survivors, survivor(c, m, state.DataReport{}))
		}
	}
	loss.Missing = missing(c, loss, voters, memberNames(c), nil)
	loss.ID = records.LossID(loss)
	return loss
}

// requireConfirmationOfUnread makes the user confirm by name each member whose data exists but is unusable, because its
// log may be the newest.
func requireConfirmationOfUnread(c *state.Cluster, missing []state.Missing, reports map[uint64]state.DataReport) {
	for i := range missing {
		gone := &missing[i]
		if m := c.MemberByID(gone.MemberID); reports[gone.MemberID].Problem != "" || m != nil && blamesItsData(*m) {
			gone.Fenced = false
		}
	}
}

// unusableData says why the cluster cannot continue from the data on the volume; empty if it can, or if there is no
// data.
func unusableData(m state.Member, r state.DataReport) string {
	switch {
	case r.Problem != "":
		return "its data cannot be read: " + state.Truncate(r.Problem, maxProblem)
	case blamesItsData(m):
		return fmt.Sprintf("etcd keeps crashing on its data (last exit code %d)", m.Pod.LastExit.Code)
	default:
		return ""
	}
}

// newer is raft's own order of logs: the one that no other can outvote.
func newer(r, than state.DataReport) bool {
	return cmp.Or(cmp.Compare(r.LastTerm, than.LastTerm), cmp.Compare(r.LastIndex, than.LastIndex)) > 0
}

// votes reports whether the member votes at the end of its own log: else it is a learner, or was removed.
func votes(r state.DataReport) bool { return slices.Contains(r.Voters, r.MemberID) }

func survivor(c *state.Cluster, m state.Member, r state.DataReport) state.Survivor {
	return state.Survivor{
		Name: m.Name, MemberID: m.ID, Volume: m.Volume.Name, VolumeUID: m.Volume.UID,
		PersistentVolume: m.Volume.PersistentVolume, Version: salvageVersion(c, m),
		LastTerm: r.LastTerm, LastIndex: r.LastIndex, Commit: r.Commit, Rebound: m.Rebound(),
	}
}

// salvageVersion is the release that reads the member's data: the desired one, unless the data is from another minor
// version. That includes a reverted upgrade, because etcd's cluster version can no longer be determined.
func salvageVersion(c *state.Cluster, m state.Member) string {
	if recorded := m.Volume.Version; state.Minor(recorded) != state.Minor(newClusterVersion(c)) {
		return recorded
	}
	return newClusterVersion(c)
}

// missing are the voters that did not survive.
func missing(
	c *state.Cluster, loss state.QuorumLoss, voters []uint64, names map[uint64]string, useless map[uint64]state.Missing,
) []state.Missing {
	var list []state.Missing
	for _, id := range voters {
		if slices.ContainsFunc(loss.Survivors, func(s state.Survivor) bool { return s.MemberID == id }) {
			continue
		}
		entry := useless[id]
		entry.MemberID, entry.Name = id, cmp.Or(names[id], metadata.FormatID(id))
		if m := c.MemberByID(id); m != nil {
			entry.Node = m.NodeName()
			entry.Why = cmp.Or(entry.Why, goneForGood(c, *m))
			entry.NoNode = noNodeForLong(c, *m) != ""
			if m.Volume != nil && m.Volume.Vanishing() == "" {
				entry.Volume = m.Volume.Name
			}
		}
		if addedByHand(c, id) {
			entry.Name, entry.Why = metadata.FormatID(id), reasons.AddedByHand
		}
		entry.Why = cmp.Or(entry.Why, withoutTrace(c))
		entry.Fenced = nodeFenced(c, entry.Node)
		// The user confirms members by name, so a name must not also refer to another member, least of all a survivor.
		if slices.ContainsFunc(list, func(m state.Missing) bool { return m.Name == entry.Name }) ||
			slices.ContainsFunc(loss.Survivors, func(s state.Survivor) bool { return s.Name == entry.Name }) {
			entry.Name = metadata.FormatID(id)
		}
		list = append(list, entry)
	}
	slices.SortFunc(list, func(a, b state.Missing) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.MemberID, b.MemberID))
	})
	return list
}

// withoutTrace is the reason for a missing member of which nothing remains.
func withoutTrace(c *state.Cluster) string {
	if c.Ephemeral() {
		return "its Pod was deleted along with its data"
	}
	return "its PVC was deleted"
}

// memberNames are the names that are known without reading any volume.
func memberNames(c *state.Cluster) map[uint64]string {
	names := map[uint64]string{}
	for _, in := range records.LatchMembers(c.Object, *c.Latch) {
		names[in.MemberID] = metadata.MemberName(c.Object.Name, in.Slot)
	}
	for _, m := range c.Members {
		names[m.ID] = m.Name
	}
	return names
}

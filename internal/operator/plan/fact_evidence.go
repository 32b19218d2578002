package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
)

// examination is what is known of a quorum that may be lost for ever.
type examination struct {
	// loss is proven; nil otherwise.
	loss *state.QuorumLoss
	// unknown says what has to be known before it can be.
	unknown []doubt
	// inspect are volumes to be read, stale the Pods of inspections whose report does not count any more.
	inspect []InspectVolume
	stale   []string
	wake    time.Duration
}

// doubt is something that has to be known first, and what a person can do about it; empty when it passes.
type doubt struct{ what, do string }

func (e *examination) doubt(format string, args ...any) {
	e.unknown = append(e.unknown, doubt{what: fmt.Sprintf(format, args...)})
}

// needs a person to do something before the loss can be judged.
func (e *examination) needs(do, format string, args ...any) {
	e.unknown = append(e.unknown, doubt{what: fmt.Sprintf(format, args...), do: do})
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
		for id, name := range r.Names {
			names[id] = name
		}
		if newer(r, newest) || loss.Chosen != 0 && !newer(newest, r) && votes(r) && !votes(newest) {
			newest, voters, loss.Chosen = r, r.Voters, m.ID
		}
	}
	switch {
	case len(loss.Survivors) == 0 && len(broken) > 0:
		e.needs("Repair the volume, or save its database (docs/operate/copy-data.md#damaged-data) and delete its PVC so "+
			"that an empty cluster can start", "the remaining data is not usable as it is: %s",
			state.Truncate(few(broken), 2*maxHeard))
		return
	case len(voters) == 0:
		e.doubt("the newest surviving log lists no voters")
		return
	}
	loss.Missing = missing(c, loss, voters, names, useless)
	unfenceUnread(c, loss.Missing, reports)
	unplaced := slices.IndexFunc(loss.Missing, func(m state.Missing) bool { return m.NoNode })
	if len(loss.Survivors) == 0 && unplaced >= 0 {
		e.needs("Bring such a node back, or delete the PVC, which destroys its data, so that an empty cluster can start",
			"no node can attach the volume of PVC %s", loss.Missing[unplaced].Volume)
		return
	}
	if startable(loss, voters) >= quorum.Majority(len(voters)) {
		return // those that are left are a majority: they only have to run
	}
	loss.ID = resources.LossID(loss)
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
	loss.ID = resources.LossID(loss)
	return loss
}

// unfenceUnread has the user give up by name each member whose data is there, but of no use: its log may be the newest.
func unfenceUnread(c *state.Cluster, missing []state.Missing, reports map[uint64]state.DataReport) {
	for i := range missing {
		gone := &missing[i]
		if m := c.MemberByID(gone.MemberID); reports[gone.MemberID].Problem != "" || m != nil && blamesItsData(*m) {
			gone.Fenced = false
		}
	}
}

// unusableData says why the data on the volume is not what the cluster can go on with; empty when it is, or when there
// is none.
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

// salvageVersion is the release that reads the member's data: the wanted one, unless the data is of another minor. Even
// an upgrade that was taken back is not: where etcd's cluster version is, nobody can tell any more.
func salvageVersion(c *state.Cluster, m state.Member) string {
	if recorded := m.Volume.Version; state.Minor(recorded) != state.Minor(c.Version()) {
		return recorded
	}
	return c.Version()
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
		entry.MemberID, entry.Name = id, cmp.Or(names[id], resources.FormatID(id))
		if m := c.MemberByID(id); m != nil {
			entry.Node = nodeOf(*m)
			entry.Why = cmp.Or(entry.Why, goneForGood(c, *m))
			entry.NoNode = noNodeForLong(c, *m) != ""
			if m.Volume != nil && m.Volume.Vanishing() == "" {
				entry.Volume = m.Volume.Name
			}
		}
		entry.Why = cmp.Or(entry.Why, withoutTrace(c))
		entry.Fenced = nodeFenced(c, entry.Node)
		// The user vouches for names: one must not stand for another member too, not for one that is left.
		if slices.ContainsFunc(list, func(m state.Missing) bool { return m.Name == entry.Name }) ||
			slices.ContainsFunc(loss.Survivors, func(s state.Survivor) bool { return s.Name == entry.Name }) {
			entry.Name = resources.FormatID(id)
		}
		list = append(list, entry)
	}
	slices.SortFunc(list, func(a, b state.Missing) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.MemberID, b.MemberID))
	})
	return list
}

// withoutTrace is why a member is missing of which nothing is left.
func withoutTrace(c *state.Cluster) string {
	if c.Ephemeral() {
		return "its Pod was deleted along with its data"
	}
	return "its PVC was deleted"
}

// memberNames are the names that are known without reading any volume.
func memberNames(c *state.Cluster) map[uint64]string {
	names := map[uint64]string{}
	for _, in := range resources.LatchMembers(c.Object, *c.Latch) {
		names[in.MemberID] = resources.MemberName(c.Object.Name, in.Slot)
	}
	for _, m := range c.Members {
		names[m.ID] = m.Name
	}
	return names
}

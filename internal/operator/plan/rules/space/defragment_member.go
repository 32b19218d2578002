package space

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/leadership"
	"github.com/quorate/quorate/internal/operator/plan/facts/traffic"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures"
	"github.com/quorate/quorate/internal/operator/steps"
)

// defragmentMember makes a member rewrite its database. It answers nothing during that time, including reads and health
// checks, but it keeps voting and storing raft entries (server/storage/backend/backend.go, defrag, locks only the
// backend). So the PDB is not raised, but a leader, whose clients would all wait, transfers leadership first. Raft
// blocks at a membership change until it is applied (server/etcdserver/raft.go), so guards.OperationInFlight allows no
// membership change meanwhile.
func defragmentMember(w *planner.Planner, m state.Member, activity, why string) {
	if w.Cluster.Etcd.Leader == m.ID && w.Cluster.VoterCount() > 1 {
		procedures.TransferLeadership(w, m, activity, "defragmented")
		return
	}
	w.Propose(planner.Membership, steps.Defragment{Member: m.Name, ID: m.ID, PodUID: m.Pod.UID}, activity, why)
}

// pickLeaderLast returns the member to work on next: the one with the lowest slot, and the leader only if no other
// is left.
func pickLeaderLast(w *planner.Planner, members []state.Member) state.Member {
	leads := func(m state.Member) int { return state.OneIf(m.ID == w.Cluster.Etcd.Leader) }
	return slices.MinFunc(members, func(a, b state.Member) int { return leads(a) - leads(b) })
}

// freeBytesDuringDefragmentation is the free space, in bytes, that would remain on the member's volume next to the copy
// that a defragmentation writes. Ephemeral storage, whose size is unknown, counts as sufficient. If an earlier
// defragmentation has left a copy behind, the next one may do so too, and the database must still be able to grow to
// its quota.
func freeBytesDuringDefragmentation(m state.Member) int64 {
	if m.Volume == nil || m.Volume.Capacity == 0 {
		return 0
	}
	database, left := m.Probe.DBSize, m.DefragmentationLeftovers().Left
	if left > 0 {
		database = max(database, m.Quota())
	}
	return m.Volume.Capacity - database - left - m.Probe.DBSizeInUse - member.LogRoom(m.Volume.Capacity)
}

// operationRetry is the delay before a defragmentation or compaction that failed, or a defragmentation that did not
// help, is tried again.
const operationRetry = 10 * time.Minute

// endedWithin reports whether the last operation ended less than d ago.
func endedWithin(c *state.Cluster, o state.BackgroundOperation, d time.Duration) bool {
	return !o.Ended.IsZero() && c.Now.Sub(o.Ended) < d
}

func failureSuffix(o state.BackgroundOperation) string {
	if o.Err == "" {
		return ""
	}
	return " (it failed: " + state.Truncate(o.Err, state.MaxQuoted) + ")"
}

// briefCopy and briefDeletion are the bytes that a slow disk copies and deletes in about a third of a second. Clients
// can wait for a defragmentation of that size.
const briefCopy, briefDeletion = 16 << 20, 512 << 20

// restartsBeforeDefragmentation reports whether the member's clients are moved away first. Only a restart closes their
// connections, and that is not worth it for a small database.
func restartsBeforeDefragmentation(c *state.Cluster, m state.Member) bool {
	large := m.Probe.DBSizeInUse > briefCopy || m.Probe.DBSize > briefDeletion
	return large && m.Pod.Drains && !c.Ephemeral() && c.VoterCount() > 1
}

// wouldRegainLeadership reports whether the member leads, and would get the leadership back at once if it gave it up.
func wouldRegainLeadership(c *state.Cluster, m state.Member) bool {
	if c.Etcd.Leader != m.ID || traffic.TooSlowToLead(c, m) {
		return false
	}
	next := leadership.Successor(c, m, true)
	return next != nil && leadership.LeaderScoreOf(c, m).FarAbove(leadership.LeaderScoreOf(c, *next))
}

package plan

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/window"
)

// defragment has a member rewrite its database. It answers nothing meanwhile, reads and health checks included, but its
// raft goes on: it votes and stores what the others need a majority for (server/storage/backend/backend.go, defrag,
// locks the backend only). So no budget is announced; but the leader, whose clients would all wait, hands over first.
// Raft stops at a change of the membership, until that is applied (server/etcdserver/raft.go): operationInFlight makes
// none meanwhile.
func (w *walk) defragment(m state.Member, activity, why string) {
	if w.c.Etcd.Leader == m.ID && len(w.c.Voters()) > 1 {
		w.handOver(m, activity, "defragmented")
		return
	}
	w.propose(membership, Defragment{Member: m.Name, ID: m.ID, PodUID: m.Pod.UID}, activity, why)
}

// lastLeader is the member to take next: the lowest slot, the leader last.
func (w *walk) lastLeader(members []state.Member) state.Member {
	leads := func(m state.Member) int { return rank(m.ID == w.c.Etcd.Leader) }
	return slices.MinFunc(members, func(a, b state.Member) int { return leads(a) - leads(b) })
}

// room is what would be left of the member's volume beside the copy of its data that a defragmentation makes, in bytes;
// with ephemeral storage, whose size is not known, it is enough. Where a copy was left that nothing deletes, another
// one may be, beside which the database has to be able to grow to its quota.
func room(m state.Member) int64 {
	if m.Volume == nil || m.Volume.Capacity == 0 {
		return 0
	}
	database, left := m.Probe.DBSize, m.Copies().Left
	if left > 0 {
		database = max(database, m.Quota())
	}
	return m.Volume.Capacity - database - left - m.Probe.DBSizeInUse - resources.LogRoom(m.Volume.Capacity)
}

// windowOpens is when the maintenance window is open next: now, unless the spec sets one. One that cannot be read is
// told of elsewhere: the spec is refused.
func windowOpens(c *state.Cluster) (opens time.Time, known bool) {
	win, err := window.Parse(c.Maintenance().Window, c.Now)
	if err != nil {
		return time.Time{}, false
	}
	return win.Opens(c.Now), true
}

// operationRetry is after how long a failed defragmentation or compaction is tried again, and after how long a
// defragmentation that did not help is.
const operationRetry = 10 * time.Minute

// recently reports whether the last operation ended less than d ago.
func recently(c *state.Cluster, o state.Operation, d time.Duration) bool {
	return !o.Ended.IsZero() && c.Now.Sub(o.Ended) < d
}

func because(o state.Operation) string {
	if o.Err == "" {
		return ""
	}
	return " (it failed: " + state.Truncate(o.Err, maxHeard) + ")"
}

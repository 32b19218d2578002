package observe

import (
	"context"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

const (
	// compactionLag is how old a revision may get before a client compacts it. kube-apiserver takes 10 minutes.
	compactionLag = 30 * time.Minute
	// longestCompactionLag allows for a daily job.
	longestCompactionLag = 48 * time.Hour
)

// compactionCheckpoint is a revision that the operator tracks to find out whether anyone compacts a nearly full
// database.
type compactionCheckpoint struct {
	cluster  uint64
	revision int64
	// set is when the revision was the latest, and checked is when the database was last seen.
	set, checked time.Time
	// lag is how long to wait for the revision to be compacted before warning.
	lag time.Duration
	// missed reports whether the revision was still not compacted after lag.
	missed bool
}

// historyGrowsUncompacted reports whether the member's database is nearly full and no client, such as kube-apiserver,
// compacts it. That is certain if half of all revisions are still readable. After a restore, which skips many
// revisions, or after an earlier compaction, the lack of compaction shows only over time.
func (o *Observer) historyGrowsUncompacted(
	ctx context.Context, c *state.Cluster, client etcd.Client, m state.Member,
) bool {
	if c.AutoCompaction() != nil || !m.UsesQuotaPercent(state.HistoryAlertPercent) {
		o.memoryOf(c).historyMark = compactionCheckpoint{}
		return false
	}
	mark := o.memoryOf(c).historyMark.resetIfStale(c, m.Probe)
	old, overdue := m.Probe.Revision/2, mark.missed || c.Now.Sub(mark.set) >= mark.lag
	if overdue {
		old = max(old, mark.revision)
	}
	compacted, err := client.Compacted(ctx, old)
	if err != nil {
		return mark.missed
	}
	if overdue && compacted {
		mark = mark.advanceTo(c.Now, m.Probe.Revision)
	}
	mark.missed = overdue && !compacted
	o.memoryOf(c).historyMark = mark
	return !compacted
}

// resetIfStale returns the mark to check now. It starts over for a new cluster ID, and after hibernation or a long
// outage, in which no client could compact. A warning in the status survives a restart of the operator.
func (r compactionCheckpoint) resetIfStale(c *state.Cluster, p state.Probe) compactionCheckpoint {
	if r.cluster != p.ClusterID || c.Now.Sub(r.checked) > compactionLag {
		r = compactionCheckpoint{
			cluster: p.ClusterID, revision: p.Revision, set: c.Now, lag: compactionLag,
			missed: c.ReportedWaits().HistoryGrowing,
		}
	}
	r.checked = c.Now
	return r
}

// advanceTo moves the mark forward after a compaction. A client that was late gets more time, so that the warning does
// not flap with each of its runs.
func (r compactionCheckpoint) advanceTo(now time.Time, revision int64) compactionCheckpoint {
	if r.missed {
		r.lag = min(max(r.lag, 2*now.Sub(r.set)), longestCompactionLag)
	}
	r.revision, r.set = revision, now
	return r
}

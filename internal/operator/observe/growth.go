package observe

import (
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// compactionLag is how long a client that compacts may take to reach a revision. kube-apiserver takes 10 minutes.
const compactionLag = 30 * time.Minute

// revisionMark is a revision of a nearly full database that no compaction is known to have reached.
type revisionMark struct {
	cluster  uint64
	revision int64
	// overdue is when a compaction should have reached it.
	overdue time.Time
}

// historyGrows reports whether the member's database is nearly full and no one compacts it. A client may, as
// kube-apiserver does. If half of all revisions are still there, that is certain. After a restore, which skips a billion
// revisions, or after an earlier compaction, it shows only over time.
func (o *Observer) historyGrows(ctx context.Context, c *state.Cluster, client etcd.Client, m state.Member) bool {
	if c.AutoCompaction() != nil || !m.Uses(state.HistoryAlertPercent) {
		o.marks.Forget(clusterKey(c))
		return false
	}
	fresh := revisionMark{cluster: m.Probe.ClusterID, revision: m.Probe.Revision, overdue: c.Now.Add(compactionLag)}
	mark := o.marks.Of(clusterKey(c))
	if mark.overdue.IsZero() || mark.cluster != fresh.cluster {
		mark = fresh
		reported := func(w v1alpha1.Wait) bool { return w.Reason == reasons.HistoryGrowing.Reason }
		if slices.ContainsFunc(c.Object.Status.Waits, reported) { // restarting the operator withdraws no warning
			mark.overdue = c.Now
		}
	}
	old, overdue := m.Probe.Revision/2, !c.Now.Before(mark.overdue)
	if overdue {
		old = max(old, mark.revision)
	}
	compacted, err := client.Compacted(ctx, old)
	if compacted && overdue {
		mark = fresh
	}
	o.marks.Keep(clusterKey(c), mark)
	return err == nil && !compacted
}

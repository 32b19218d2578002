package observe

import (
	"context"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// compactionMark is a revision of a nearly full database, and when it was the latest. etcd does not record when a
// revision was written. The zero value is no mark, so a restarted operator sets a later one.
type compactionMark struct {
	cluster  uint64
	revision int64
	at       time.Time
}

// findReclaimableHistory adds whether a compaction by the operator would free space, and up to which revision.
func (o *Observer) findReclaimableHistory(
	ctx context.Context, c *state.Cluster, client etcd.Client, m state.Member, h *state.RevisionHistory,
) {
	mem := o.memoryOf(c)
	h.Reclaimable = c.CompactsBeforeFull() && mem.currentKeysEstimate.history
	if !h.Reclaimable || !m.UsesQuotaPercent(state.HistoryAlertPercent) {
		mem.compactionMark = compactionMark{}
		return
	}
	latest := compactionMark{cluster: m.Probe.ClusterID, revision: m.Probe.Revision, at: c.Now}
	mark := chooseMark(ctx, client, mem.compactionMark, latest, c.KeepRevisions())
	mem.compactionMark = mark
	h.Reclaimable, h.Mark, h.MarkedAt = mark.revision != 0, mark.revision, mark.at
}

// chooseMark keeps the old mark until it is known that someone has compacted there. It then takes the latest revision,
// if that has enough history.
func chooseMark(ctx context.Context, client etcd.Client, old, latest compactionMark, keep int64) compactionMark {
	if old.revision != 0 && old.cluster == latest.cluster {
		if enough, err := hasEnoughHistory(ctx, client, old.revision, keep); enough || err != nil {
			return old
		}
	}
	if enough, _ := hasEnoughHistory(ctx, client, latest.revision, keep); enough { // the next observation asks again
		return latest
	}
	return compactionMark{}
}

// hasEnoughHistory reports whether keeping only that many revisions up to the mark would drop at least a quarter of
// those that are readable. A compaction that drops fewer would soon have to be repeated.
func hasEnoughHistory(ctx context.Context, client etcd.Client, mark, keep int64) (bool, error) {
	compacted, err := client.Compacted(ctx, max(0, state.CompactionRevision(mark, keep))-keep/3)
	return err == nil && !compacted, err
}

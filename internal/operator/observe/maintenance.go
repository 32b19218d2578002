package observe

import (
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// CompactionKey is the key of the operation that compacts a cluster's history. A defragmentation uses the UID of the
// member's Pod as its key.
const CompactionKey = "compaction"

// clusterWithPodsAsMembers is the cluster with a member for each Pod. The Pods are not matched with etcd's member list
// yet, but whether the spec permits a compaction depends on the flags that they run with.
func clusterWithPodsAsMembers(c *state.Cluster, pods []state.Pod) *state.Cluster {
	view := *c
	view.Members = make([]state.Member, len(pods))
	for i := range pods {
		view.Members[i].Pod = &pods[i]
	}
	return &view
}

// askIfHistoryCompacted asks whether a compaction would drop anything, given the member's latest revision. It asks only
// while the quota is reached and the spec permits a compaction.
func (a *etcdResponses) askIfHistoryCompacted(
	ctx context.Context, c *state.Cluster, client etcd.Client, revision int64,
) {
	full := slices.ContainsFunc(a.etcd.Alarms, func(a state.Alarm) bool { return a.Meaning().QuotaReached })
	if !full || !c.MayCompact() {
		return
	}
	// After an error the next observation asks again.
	compacted, err := client.Compacted(ctx, state.CompactionRevision(revision, c.KeepRevisions()))
	if err == nil {
		a.etcd.History = state.RevisionHistory{Known: true, Revision: revision, Compacted: compacted}
	}
}

// addBackgroundOperations adds the state of the compactions and defragmentations that run in the background.
func (o *Observer) addBackgroundOperations(c *state.Cluster) {
	c.Etcd.Compaction = describeOperation(o.Operations.Of(clusterKey(c), CompactionKey), c.Now)
	for i := range c.Members {
		if m := &c.Members[i]; m.Pod != nil {
			m.Defragmentation = describeOperation(o.Operations.Of(clusterKey(c), string(m.Pod.UID)), c.Now)
		}
	}
}

// unusedSpacePeak is when the unused space of all members together last reached a new peak, and that peak in bytes.
type unusedSpacePeak struct {
	at   time.Time
	peak int64
}

// trackSpaceFreedByCompaction adds when a compaction was last seen to free space, while a member is fragmented. A large
// compaction runs for minutes. Only a new peak counts, so that frequent compactions cannot put off a defragmentation
// forever.
func (o *Observer) trackSpaceFreedByCompaction(c *state.Cluster) {
	last, unused := &o.memoryOf(c).unusedSpacePeak, int64(0)
	for _, m := range c.Members {
		unused += m.UnusedBytes()
	}
	switch noise := last.peak / 50; {
	case !slices.ContainsFunc(c.Members, c.Fragmented):
		*last = unusedSpacePeak{}
	case unused > last.peak+noise:
		*last = unusedSpacePeak{at: c.Now, peak: unused}
	}
	c.Etcd.FreedAt = last.at
}

// describeOperation returns the state of a call at the start of the observation. A call that ended later still counts
// as running, because the members may have been asked while it blocked them. Its end triggers another observation.
func describeOperation(o etcd.Operation, began time.Time) state.BackgroundOperation {
	if o.Ended.After(began) {
		return state.BackgroundOperation{Running: true}
	}
	s := state.BackgroundOperation{Running: o.Running, Ended: o.Ended}
	if o.Err != nil {
		s.Err = etcd.Reason(o.Err)
	}
	return s
}

package observe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// comparisonKey names the background operation, of which a cluster has one at a time.
const comparisonKey = "compare data"

// hashLifetime is how long a difference counts without new hashes. A compaction can end it.
const hashLifetime = time.Hour

// dataHashes has the hashes of these containers, in the same order.
type dataHashes struct {
	containers []string
	hashes     []state.Hash
}

func (d dataHashes) agree() bool {
	return !slices.ContainsFunc(d.hashes, func(h state.Hash) bool { return h != d.hashes[0] })
}

// members returns the voters that still run in the hashed containers.
func (d dataHashes) members(c *state.Cluster) []state.Member {
	return slices.DeleteFunc(c.Voters(), func(m state.Member) bool {
		return m.Pod == nil || !slices.Contains(d.containers, m.Pod.ContainerID)
	})
}

// covers reports whether these are the hashes that the cluster waits for. Those of a comparison that is due outlast
// changes of the members' health, which the hashing of a large database causes itself.
func (d dataHashes) covers(c *state.Cluster) bool {
	members := c.ToCompare()
	if c.Etcd.ComparisonDue {
		members = d.members(c)
	}
	return len(members) > 0 && slices.Equal(d.containers, containersOf(members))
}

func containersOf(members []state.Member) (containers []string) {
	for _, m := range members {
		containers = append(containers, m.Pod.ContainerID)
	}
	return containers
}

// comparedMember is a member to hash, with the revision that it last reported.
type comparedMember struct {
	client   etcd.Client
	revision int64
}

var errCompactedMeanwhile = errors.New("the history was compacted during the comparison")

// readComparison sets the hashes of the members that Cluster.ToCompare returns, for all of them or for none. They are
// computed in the background, which wakes the reconciler when it is done.
func (o *Observer) readComparison(c *state.Cluster) {
	mem, members := o.memoryOf(c), c.ToCompare()
	c.Etcd.Hashing = c.Etcd.Hashing || describeOperation(o.Operations.Of(clusterKey(c), comparisonKey), c.Now).Running
	if len(members) == 0 {
		if mem.schedule.dueSince.IsZero() || c.DataDiffers() {
			mem.compared.set(nil)
		}
		return
	}
	last := mem.compared.get()
	expired := c.Now.Sub(o.Operations.Of(clusterKey(c), comparisonKey).Ended) > hashLifetime
	if !last.covers(c) || expired || !c.Etcd.ComparisonDue && last.agree() && state.RevisionsConflict(members) {
		o.beginComparison(c, members)
	}
	known := mem.compared.get()
	if !known.covers(c) {
		return
	}
	for i, m := range known.members(c) {
		c.MemberByID(m.ID).Hash = new(known.hashes[i])
	}
	if known.agree() {
		mem.schedule.dueSince = time.Time{}
	}
}

func (o *Observer) beginComparison(c *state.Cluster, members []state.Member) {
	cluster, mem := clusterKey(c), o.memoryOf(c)
	last := o.Operations.Of(cluster, comparisonKey)
	if last.Err != nil {
		c.Etcd.ComparisonErr = last.Err.Error()
	}
	if last.Running || last.Err != nil && o.Now().Sub(last.Ended) < comparisonRetry(c, mem.schedule.dueSince) {
		return
	}
	compared := o.comparedMembers(c, members)
	if compared == nil {
		return // the planner asks for another reconcile
	}
	containers := containersOf(members)
	leader := slices.IndexFunc(members, func(m state.Member) bool { return m.ID == c.Etcd.Leader })
	mem.compared.set(&dataHashes{})
	o.Operations.Start(cluster, comparisonKey, func(ctx context.Context) error {
		hashes, err := hashInTurn(ctx, compared, leader)
		if err == nil {
			mem.compared.change(func(dataHashes) dataHashes { return dataHashes{containers, hashes} })
		}
		return err
	})
}

// comparedMembers returns nil if one of the members has no client.
func (o *Observer) comparedMembers(c *state.Cluster, members []state.Member) (compared []comparedMember) {
	for _, m := range members {
		client, err := o.Etcd.Client(Target(c.Object, *m.Pod))
		if err != nil {
			return nil
		}
		compared = append(compared, comparedMember{client, m.Probe.Revision})
	}
	return compared
}

func highestRevision(members []comparedMember) (highest int64) {
	for _, m := range members {
		highest = max(highest, m.revision)
	}
	return highest
}

// comparisonRetry grows with the time since the comparison became due, because each attempt pauses writes.
func comparisonRetry(c *state.Cluster, dueSince time.Time) time.Duration {
	retry := min(time.Hour, c.Now.Sub(dueSince)/2)
	for _, m := range c.Uncompared() {
		retry = min(retry, m.Pod.RunningFor/2)
	}
	return max(retry, hashRetry)
}

// hashInTurn hashes one member at a time, because a member applies no writes while it hashes. The one at the index
// last comes last. It hashes up to the highest revision, because a member that has lost its last writes agrees with the
// others at the lowest.
func hashInTurn(ctx context.Context, members []comparedMember, last int) ([]state.Hash, error) {
	highest, first := highestRevision(members), (last+1)%len(members)
	hashes := make([]state.Hash, len(members))
	for n := range members {
		i := (first + n) % len(members)
		h, err := members[i].hashUpTo(ctx, highest)
		if err != nil {
			return nil, fmt.Errorf("hash the data: %w", err)
		}
		hashes[i] = state.Hash{Value: h.Value, Revision: h.Revision, Compacted: h.Compacted}
		if h.Compacted != hashes[first].Compacted {
			return nil, errCompactedMeanwhile
		}
	}
	return hashes, nil
}

// hashUpTo hashes the data up to a revision that some member has reported, or all of it if this member lacks that one.
func (m comparedMember) hashUpTo(ctx context.Context, revision int64) (etcd.Hash, error) {
	revision, err := m.catchUp(ctx, revision)
	if err != nil {
		return etcd.Hash{}, err
	}
	if compacted, _ := m.client.Compacted(ctx, revision); !compacted || revision == 1 {
		return m.client.HashKV(ctx, revision)
	}
	// For the revision of a compaction, etcd returns the hash that it cached then (server/storage/mvcc/hash.go).
	h, err := m.client.HashKV(ctx, 0)
	if err == nil && h.Revision != revision {
		err = errCompactedMeanwhile
	}
	return h, err
}

// catchUp returns the revision, which some member has reported, or this member's latest if it lacks that one.
// Invariant: a member that only lags is never taken for one that has lost writes. After a linearizable read, it has
// applied every entry that any member had applied before.
func (m comparedMember) catchUp(ctx context.Context, revision int64) (int64, error) {
	if m.revision >= revision {
		return revision, nil
	}
	if err := m.client.Read(ctx); err != nil {
		return 0, err
	}
	status, err := m.client.Status(ctx)
	return min(revision, status.Revision), err
}

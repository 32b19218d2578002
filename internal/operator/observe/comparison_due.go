package observe

import (
	"context"
	"hash/crc32"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// sampleKey names the background operation that compares one revision, and sampleInterval is how often it may run.
	sampleKey      = "compare a revision"
	sampleInterval = 15 * time.Second
	// hashInterval is how often the data of members that seem to agree is hashed; see Cluster.ComparesDaily.
	hashInterval = 23 * time.Hour
	// turnLength is how long a turn may start attempts, which allows three.
	turnLength = 3 * hashRetry
	// restartSlack is how long the operator may be down without missing a cluster's turn.
	restartSlack = 10 * time.Minute
)

// comparisonSchedule is what decides when running members are compared.
type comparisonSchedule struct {
	// turn counts the hash intervals up to the last comparison, and revision is the cluster's revision at that time.
	turn, revision int64
	// dueSince is zero unless a comparison is due, or has found a difference.
	dueSince time.Time
	// suspected is false if the comparison is only due for its turn.
	suspected bool
	// sampleDiffers is set by the background operation.
	sampleDiffers shared[bool]
}

// turnAt spreads the clusters over the interval. It depends on no memory, so restarts of the operator do not move it.
func turnAt(c *state.Cluster, t time.Time) int64 {
	offset := time.Duration(crc32.ChecksumIEEE([]byte(c.Object.UID))) * time.Second % (hashInterval / 2)
	return int64((t.Sub(c.Object.CreationTimestamp.Time) + offset) / hashInterval)
}

// scheduleComparison sets Etcd.ComparisonDue: as soon as the members' revisions differ, and for the daily turn.
func (o *Observer) scheduleComparison(ctx context.Context, c *state.Cluster) {
	s, healthy := &o.memoryOf(c).schedule, c.HealthyVoters()
	if len(healthy) < 2 || !c.Etcd.Serving || c.DataDiffers() {
		return
	}
	if s.revision == 0 {
		s.turn, s.revision = turnAt(c, c.Now.Add(-restartSlack)), healthy[0].Probe.Revision
	}
	if !s.suspected && c.Now.Sub(s.dueSince) >= turnLength && !o.hasOrAwaitsHashes(c) {
		s.dueSince = time.Time{}
	}
	if s.dueSince.IsZero() {
		s.suspected = c.DifferenceReported() || o.sampleDiffers(c, healthy)
		if s.suspected || o.takeTurn(ctx, c, healthy[0]) {
			s.dueSince = c.Now
			s.sampleDiffers.set(nil)
			o.memoryOf(c).compared.set(nil)
		}
	}
	c.Etcd.ComparisonDue, c.Etcd.DifferenceSuspected = !s.dueSince.IsZero(), s.suspected
}

func (o *Observer) hasOrAwaitsHashes(c *state.Cluster) bool {
	return o.Operations.Of(clusterKey(c), comparisonKey).Running || len(o.memoryOf(c).compared.get().hashes) > 0
}

// takeTurn reports whether the daily comparison is due. It is not if a client has compacted since the last turn,
// because etcd has then compared the hashes itself.
func (o *Observer) takeTurn(ctx context.Context, c *state.Cluster, m state.Member) bool {
	s, turn := &o.memoryOf(c).schedule, turnAt(c, c.Now)
	if turn == s.turn || !c.ComparesDaily() || !c.AllVotersHealthy() {
		return false
	}
	if opens, known := c.WindowOpens(); !known || opens.After(c.Now) {
		return false
	}
	since := s.revision
	s.turn, s.revision = turn, m.Probe.Revision
	client, err := o.Etcd.Client(Target(c.Object, *m.Pod))
	if err != nil {
		return true
	}
	compacted, err := client.Compacted(ctx, since+1)
	return err != nil || !compacted
}

// sampleDiffers compares one revision in the background, and returns the result so far. Members that report the same
// revision cost nothing. Under load they rarely do, and never at the same raft index.
func (o *Observer) sampleDiffers(c *state.Cluster, healthy []state.Member) bool {
	differs := &o.memoryOf(c).schedule.sampleDiffers
	last := o.Operations.Of(clusterKey(c), sampleKey)
	if state.RevisionsDiffer(healthy) && !last.Running && !differs.get() && c.Now.Sub(last.Ended) >= sampleInterval {
		members := o.comparedMembers(c, healthy)
		o.Operations.Start(clusterKey(c), sampleKey, func(ctx context.Context) error {
			found, err := compareRevision(ctx, members)
			differs.set(&found)
			return err
		})
	}
	c.Etcd.Sampling = o.Operations.Of(clusterKey(c), sampleKey).Running
	return differs.get()
}

// compareRevision reports whether a member lacks the highest revision, or has another write there.
func compareRevision(ctx context.Context, members []comparedMember) (differs bool, err error) {
	highest := highestRevision(members)
	var sums []uint32
	for _, m := range members {
		if reached, err := m.catchUp(ctx, highest); err != nil || reached < highest {
			return err == nil, err
		}
		sum, err := m.client.HashWrite(ctx, highest)
		if err != nil {
			return false, err
		}
		sums = append(sums, sum)
	}
	return len(slices.Compact(sums)) > 1, nil
}

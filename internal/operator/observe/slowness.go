package observe

import (
	"context"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

const (
	// closeInterval is the time between readings while a member may be about to become an outlier, and watchInterval
	// while slowness only has to be followed. Otherwise readings are taken at the usual reconciles.
	closeInterval = 5 * time.Second
	watchInterval = 15 * time.Second
	// shortestWindow keeps a burst of reconciles from reading the metrics each time.
	shortestWindow = 4 * time.Second
)

// pace is what the operator remembers of the speed of a cluster. For an idle cluster that is only the revision.
type pace struct {
	known bool
	// read is the time of the last reading, and revision is the latest one that the members had then.
	read     time.Time
	revision int64
	// next is when a reading is due even if the cluster is idle; zero if none is.
	next    time.Time
	members map[uint64]speed
}

// readSlowness finds out which members are slow. It reads their metrics only if clients have written since the last
// reading, one of the operator's own requests was slow, or a member is suspected. So idle clusters cost nothing.
func (o *Observer) readSlowness(ctx context.Context, c *state.Cluster) {
	if o.ReadLoad == nil || !c.Formed() || c.Hibernated() {
		o.paces.Forget(clusterKey(c))
		return
	}
	p := o.paces.Of(clusterKey(c)).carriedOver(c)
	revision, window := latestRevision(c), c.Now.Sub(p.read)
	written, lags := revision > p.revision, slices.ContainsFunc(c.Voters(), lagging)
	switch {
	case window < shortestWindow:
	case written || lags || !p.next.IsZero() && p.next.Sub(c.Now) < time.Second:
		if !written && p.doubtsDisk() {
			o.causeFsync(ctx, c)
		}
		o.readLoads(ctx, c, p.members)
		judgeSpeeds(c, p.members)
		p.read, p.revision, p.next = c.Now, revision, p.nextReading(c.Now, lags && window > 2*closeInterval)
	case p.next.IsZero() && window > 2*lagMemory:
		p.members = nil
	}
	o.paces.Keep(clusterKey(c), p)
	p.describe(c, o.Now())
}

// carriedOver returns a copy for the current voters. After a restart of the operator, the status says who was slow.
func (p pace) carriedOver(c *state.Cluster) pace {
	members := map[uint64]speed{}
	for _, m := range c.Voters() {
		s := p.members[m.ID]
		if !p.known {
			s = reportedSpeed(c, m)
		}
		if s.slowness(c.Now).Cause != "" && p.next.IsZero() {
			p.next = c.Now
		}
		members[m.ID] = s.seen(c.Now, m)
	}
	if revision := latestRevision(c); !p.known || revision != 0 && revision < p.revision {
		p.revision = revision
	}
	p.known, p.members = true, members
	return p
}

func reportedSpeed(c *state.Cluster, m state.Member) speed {
	var s speed
	for _, st := range c.Object.Status.Members {
		if st.Slow == nil || ptr.Deref(st.ID, "") != metadata.FormatID(m.ID) {
			continue
		}
		held := &s.shared
		if m.Avoided {
			held = &s.outlier
		}
		held.last, held.verdict = c.Now, state.Slowness{
			Cause: ptr.Deref(st.Slow.Cause, ""), Detail: ptr.Deref(st.Slow.Message, ""), Outlier: m.Avoided,
		}
	}
	return s
}

func latestRevision(c *state.Cluster) int64 {
	var latest int64
	for _, m := range c.Members {
		latest = max(latest, m.Probe.Revision)
	}
	return latest
}

// lagging reports whether a member that clients use was slow to answer the operator.
func lagging(m state.Member) bool {
	return m.Pod != nil && m.Pod.Ready && !m.Pod.Terminating && (m.Probe.Late || m.Probe.ReadTime >= slowTime)
}

// nextReading is when to read again at the latest. A slow request after a long gap gets one prompt reading, because the
// mean over the gap may hide what has only just begun.
func (p pace) nextReading(now time.Time, followUp bool) time.Time {
	var next time.Time
	for _, s := range p.members {
		followUp = followUp || s.outlier.readings > 0 && s.outlier.verdict.Cause == ""
		if s.outlier.open() || s.shared.open() {
			next = now.Add(watchInterval)
		}
	}
	if followUp {
		return now.Add(closeInterval)
	}
	return next
}

// doubtsDisk reports whether a disk is slow or suspected to be.
func (p pace) doubtsDisk() bool {
	for _, s := range p.members {
		if s.outlier.concerns(v1alpha1.SlowDisk) || s.shared.concerns(v1alpha1.SlowDisk) {
			return true
		}
	}
	return false
}

// causeFsync makes the members write while no client does, or a slow disk would seem to have recovered. Listing the
// alarms adds an entry to the raft log, and changes nothing.
func (o *Observer) causeFsync(ctx context.Context, c *state.Cluster) {
	leader := c.MemberByID(c.Etcd.Leader)
	if leader == nil || !c.Etcd.Serving || !leader.Probe.Answered {
		return
	}
	if client, err := o.Etcd.Client(Target(c.Object, *leader.Pod)); err == nil {
		_, _ = client.Alarms(ctx) // without the entry, this reading proves nothing
	}
}

// readLoads adds a reading to each member's speed. A silent member is only asked while the others serve, so that
// it delays no urgent repair.
func (o *Observer) readLoads(ctx context.Context, c *state.Cluster, members map[uint64]speed) {
	voters := c.Voters()
	speeds := make([]speed, len(voters))
	var wg sync.WaitGroup
	for i, m := range voters {
		s := &speeds[i]
		*s = members[m.ID]
		s.fresh = freshness{}
		reachable := m.Probe.Answered || m.Probe.Late && c.Etcd.Serving && m.Pod.RunningFor >= warmUp
		if !reachable || m.Pod.Terminating {
			continue
		}
		wg.Go(func() {
			load, err := o.ReadLoad(ctx, net.JoinHostPort(m.Pod.IP, strconv.Itoa(metadata.MetricsPort)), m.ID)
			if err != nil {
				log.FromContext(ctx).V(1).Info("Cannot read the metrics", "member", m.Name, "cause", err.Error())
				return
			}
			s.measure(m, load)
		})
	}
	wg.Wait()
	for i, m := range voters {
		members[m.ID] = speeds[i]
	}
}

// describe adds the verdicts to the observation.
func (p pace) describe(c *state.Cluster, now time.Time) {
	for i := range c.Members {
		m := &c.Members[i]
		if m.Slowness = p.members[m.ID].slowness(c.Now); m.TooSlow() {
			m.Reason = "does not answer in time, and " + m.Slowness.Detail
		}
	}
	if !p.next.IsZero() {
		c.Etcd.MeasureAgain = max(p.next.Sub(now), time.Second) // slow answers have used up some of the time
	}
}

// stopwatch times the linearizable reads that every observation makes.
type stopwatch struct {
	now   func() time.Time
	mu    sync.Mutex
	reads map[types.UID]time.Duration
}

// timeReads replaces the clients by ones that record their reads in the returned stopwatch.
func (o *Observer) timeReads(clients map[types.UID]etcd.Client) *stopwatch {
	watch := &stopwatch{now: o.Now, reads: map[types.UID]time.Duration{}}
	if o.ReadLoad != nil {
		for uid, client := range clients {
			clients[uid] = timedClient{client, uid, watch}
		}
	}
	return watch
}

// addTo must only be called once the reads have finished.
func (s *stopwatch) addTo(probes map[types.UID]state.Probe) {
	for uid, took := range s.reads {
		p := probes[uid]
		p.ReadTime = took
		probes[uid] = p
	}
}

type timedClient struct {
	etcd.Client

	pod   types.UID
	watch *stopwatch
}

// Read implements etcd.Client.
func (c timedClient) Read(ctx context.Context) error {
	began := c.watch.now()
	err := c.Client.Read(ctx)
	took := c.watch.now().Sub(began)
	c.watch.mu.Lock()
	defer c.watch.mu.Unlock()
	c.watch.reads[c.pod] = took
	return err
}

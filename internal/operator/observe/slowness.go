package observe

import (
	"context"
	"net"
	"strconv"
	"sync"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// closeInterval is the time between observations for the urgentTime after reads have become late, and watchInterval
	// while slowness only has to be followed.
	closeInterval = time.Second
	watchInterval = 5 * time.Second
	urgentTime    = time.Minute
	// metricsInterval is the least time between two requests for the metrics, unless reads are late.
	metricsInterval = 15 * time.Second
)

// latency is what the operator remembers of how fast a cluster answers.
type latency struct {
	members map[uint64]memberLatency
	// shared is the verdict while reads through a majority are late.
	shared    state.Slowness
	leader    uint64
	suspicion suspicion
	// revision was first seen at the time written. The metrics were last read at the time measured.
	revision          int64
	written, measured time.Time
	// whole is when lacksPod was last false.
	whole time.Time
}

// readSlowness finds out which members are slow, from the reads that every observation makes.
func (o *Observer) readSlowness(ctx context.Context, c *state.Cluster) {
	if !c.Formed() || c.Hibernated() {
		o.memoryOf(c).latency = latency{}
		return
	}
	l := o.memoryOf(c).latency.carriedOver(c)
	if !c.Etcd.CutShort {
		if age := c.Now.Sub(l.measured); age >= metricsInterval && l.written.After(l.measured) ||
			age >= watchInterval && l.lateWithin(c.Now, quietGap) {
			o.readLoads(ctx, c, l.members)
			l.measured = c.Now
		}
		l.judge(c, o.Now())
	}
	o.memoryOf(c).latency = l
	l.describe(c, o.Now())
}

// carriedOver returns a copy for the current voters. After a restart of the operator, the status says who was slow.
func (l latency) carriedOver(c *state.Cluster) latency {
	before, revision := l.members, int64(0)
	l.members = map[uint64]memberLatency{}
	for _, m := range c.Voters() {
		l.members[m.ID], revision = before[m.ID], max(revision, m.Probe.Revision)
		for _, st := range c.LastReport().Members {
			if before == nil && m.Avoided && st.Slow != nil && ptr.Deref(st.ID, "") == metadata.FormatID(m.ID) {
				l.members[m.ID] = memberLatency{lastSlow: c.Now, verdict: state.Slowness{
					Cause: ptr.Deref(st.Slow.Cause, ""), Detail: ptr.Deref(st.Slow.Message, ""), Outlier: true,
					Episodes: ptr.Deref(st.Slow.Episodes, 1),
				}}
			}
		}
	}
	if revision > l.revision && before != nil {
		l.written = c.Now
	}
	if l.revision = revision; !l.lacksPod(c.Pods()) {
		l.whole = c.Now
	}
	return l
}

func (l latency) lateWithin(now time.Time, d time.Duration) bool {
	return l.count(func(m memberLatency) bool { return now.Sub(m.lastLate) < d }) > 0
}

// needsEntry reports whether the operator must write, because a slow disk delays no read while no client does.
func (l latency) needsEntry(now time.Time) bool {
	return now.Sub(l.written) > 2*watchInterval && l.count(func(m memberLatency) bool { return m.verdict.Outlier }) > 0
}

func (l latency) count(holds func(memberLatency) bool) (n int) {
	for _, m := range l.members {
		if holds(m) {
			n++
		}
	}
	return n
}

// readLoads renews the figures from the metrics. A member without them is judged all the same.
func (o *Observer) readLoads(ctx context.Context, c *state.Cluster, members map[uint64]memberLatency) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, m := range c.Voters() {
		if !m.Probe.Alive() {
			continue
		}
		wg.Go(func() {
			load, err := o.Prober.ReadLoad(ctx, net.JoinHostPort(m.Pod.IP, strconv.Itoa(metadata.MetricsPort)), m.ID)
			mu.Lock()
			defer mu.Unlock()
			if known := members[m.ID]; err == nil {
				known.figures = known.figures.next(load)
				members[m.ID] = known
			}
		})
	}
	wg.Wait()
}

// describe adds the verdicts to the observation, and when to make the next one.
func (l latency) describe(c *state.Cluster, now time.Time) {
	c.Etcd.Written = c.Now.Sub(l.written) < time.Minute
	urgent := c.Etcd.CutShort
	for i := range c.Members {
		m, known := &c.Members[i], l.members[c.Members[i].ID]
		urgent = urgent || c.Now.Sub(known.lastLate) < quietGap && c.Now.Sub(known.firstLate) < urgentTime
		if m.Slowness = l.slowness(c.Now, m.ID); m.Slow() || l.lateWithin(c.Now, lateWindow) {
			c.Etcd.MeasureAgain = watchInterval
		}
	}
	if urgent {
		c.Etcd.MeasureAgain = max(closeInterval-now.Sub(c.Now), closeInterval/4)
	}
}

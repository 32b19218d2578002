// Package slowness judges which members are slow, and why. It is pure: package observe takes the readings, and keeps
// the History between reconciles.
package slowness

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/usage"
)

const (
	// urgentInterval is the time between observations during the first urgentTime of late reads. After that,
	// watchInterval applies while a member is slow.
	urgentInterval = time.Second
	watchInterval  = 5 * time.Second
	urgentTime     = time.Minute
	// metricsInterval is the least time between two requests for the metrics, unless reads are late.
	metricsInterval = 15 * time.Second
)

// History is what the operator remembers of how fast a cluster answers. The zero value is an empty history. For each
// observation, call TrackVoters, AddLoads if NeedsLoads, Judge and Describe, in that order.
type History struct {
	members map[uint64]memberHistory
	// shared is the verdict while reads through a majority are late.
	shared    state.Slowness
	leader    uint64
	suspicion suspicion
	// revision is the highest revision of the last observation.
	revision int64
	// lastWrite is when the revision last rose, and lastMetrics when the metrics were last read.
	lastWrite, lastMetrics time.Time
	// lastIndependent is when quorumMayNeedOutlier was last false.
	lastIndependent time.Time
}

// TrackVoters limits the history to the current voters, and notes whether clients write. After a restart of the
// operator, it takes the outliers from the status.
func (h *History) TrackVoters(c *state.Cluster) {
	before, revision := h.members, int64(0)
	h.members = map[uint64]memberHistory{}
	for _, m := range c.Voters() {
		h.members[m.ID], revision = before[m.ID], max(revision, m.Probe.Revision)
		for _, st := range c.LastReport().Members {
			if before == nil && m.Avoided && st.Slow != nil && ptr.Deref(st.ID, "") == metadata.FormatID(m.ID) {
				h.members[m.ID] = memberHistory{lastSlow: c.Now, verdict: state.Slowness{
					Cause: ptr.Deref(st.Slow.Cause, ""), Detail: ptr.Deref(st.Slow.Message, ""), Outlier: true,
					Episodes: ptr.Deref(st.Slow.Episodes, 1),
				}}
			}
		}
	}
	if revision > h.revision && before != nil {
		h.lastWrite = c.Now
	}
	h.revision = revision
	if !h.quorumMayNeedOutlier(c.Pods()) {
		h.lastIndependent = c.Now
	}
}

// NeedsLoads reports whether the members' metrics are due to be read. They never are in an idle, prompt cluster.
func (h *History) NeedsLoads(now time.Time) bool {
	age := now.Sub(h.lastMetrics)
	return (age >= metricsInterval && h.lastWrite.After(h.lastMetrics)) ||
		(age >= watchInterval && h.hadLateReadWithin(now, quietGap))
}

// AddLoads records the voters' metrics, by member ID. A voter without metrics is still judged by its reads.
func (h *History) AddLoads(now time.Time, loads map[uint64]usage.Load) {
	h.lastMetrics = now
	for id, load := range loads {
		known := h.members[id]
		known.figures = known.figures.withLoad(load)
		h.members[id] = known
	}
}

func (h *History) hadLateReadWithin(now time.Time, d time.Duration) bool {
	return h.countMembers(func(m memberHistory) bool { return now.Sub(m.lastLate) < d }) > 0
}

// NeedsEntry reports whether the operator must write, because a slow disk delays no read while no client writes.
func (h *History) NeedsEntry(now time.Time) bool {
	return now.Sub(h.lastWrite) > 2*watchInterval &&
		h.countMembers(func(m memberHistory) bool { return m.verdict.Outlier }) > 0
}

func (h *History) countMembers(holds func(memberHistory) bool) (n int) {
	for _, m := range h.members {
		if holds(m) {
			n++
		}
	}
	return n
}

// Describe adds the verdicts to the observation, and when to make the next one.
func (h *History) Describe(c *state.Cluster, now time.Time) {
	c.Etcd.Written = c.Now.Sub(h.lastWrite) < time.Minute
	urgent := c.Etcd.CutShort
	for i := range c.Members {
		m, known := &c.Members[i], h.members[c.Members[i].ID]
		urgent = urgent || (c.Now.Sub(known.lastLate) < quietGap && c.Now.Sub(known.firstLate) < urgentTime)
		m.Slowness = h.verdictOn(c.Now, m.ID)
		if m.Slow() || h.hadLateReadWithin(c.Now, lateWindow) {
			c.Etcd.MeasureAgain = watchInterval
		}
	}
	if urgent {
		c.Etcd.MeasureAgain = max(urgentInterval-now.Sub(c.Now), urgentInterval/4)
	}
}

package slowness

import (
	"cmp"
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// A member is slow if its reads were late for slowShare of the last lateWindow. It is an outlier if a majority's
	// were late for less than a third as long. A leader is suspected a little sooner, because that costs less.
	lateWindow   = 40 * time.Second
	slowShare    = 8 * time.Second
	suspectShare = 6 * time.Second
	sharedShare  = 20 * time.Second
	// Late reads are unrelated if quietGap lies between them, or calmGap for an outlier.
	quietGap = 15 * time.Second
	calmGap  = time.Minute
	// The number of related late reads needed to find an outlier or to suspect a leader. A busy operator reads rarely,
	// and knows nothing about the time in between.
	outlierReads, suspectReads = 3, 2
	// rejoinTime is how long a member may take to follow the leader again after a partition.
	rejoinTime = 15 * time.Second
	// relapseTime is how long episodes are remembered.
	relapseTime = 6 * time.Hour
)

// readResult is what a client of a member would have got at the time of one observation.
type readResult struct {
	at          time.Time
	took, ping  time.Duration
	late, alive bool
}

// memberHistory is what the operator remembers of one member.
type memberHistory struct {
	// reads are those within lateWindow.
	reads   []readResult
	figures figures
	// firstLate and lastLate enclose the latest related late reads.
	firstLate, lastLate time.Time
	relatedReads        int
	// lastUnheard is when neither the operator nor the leader last heard the member. Its next prompt read clears it.
	lastUnheard time.Time
	// verdict keeps its Episodes when it ends. lastSlow is when the member was last found slow.
	verdict  state.Slowness
	lastSlow time.Time
}

func heartbeatInterval(c *state.Cluster) time.Duration {
	return max(member.HeartbeatInterval(c.Object), 100*time.Millisecond)
}

// judgeRead decides whether a read was late. It is if it takes one and a half heartbeats longer than the member's
// fastest, of which two heartbeats count as distance. A member that starts, stops, defragments or installs a snapshot
// is not judged, nor is one that waits for an election, nor any while the operator has them hash their data.
func (h *History) judgeRead(c *state.Cluster, m state.Member) readResult {
	p, known := m.Probe, h.members[m.ID]
	r := readResult{at: c.Now, took: p.ReadTime, ping: p.PingTime, alive: p.Alive()}
	if m.Pod == nil || !m.Pod.WasReady || m.Pod.Terminating || m.Defragmentation.Running || m.Process.Busy != "" ||
		known.figures.load.Busy || c.Etcd.Hashing || (!c.Etcd.Serving && c.Etcd.Leader == 0 && !p.Late) {
		return r
	}
	distance := 2 * heartbeatInterval(c)
	for _, before := range known.reads {
		distance = min(distance, cmp.Or(before.took, distance))
	}
	failed := p.Late || p.Stalled || (p.Answered && (c.Etcd.ReadLate || p.Leader == 0))
	r.late = failed || max(r.took, r.ping) >= distance+3*heartbeatInterval(c)/2
	if h.hasSlowestDisk(c.Etcd.Leader) {
		r.late = m.ID == c.Etcd.Leader // all members wait for the leader's disk
	}
	return r
}

// excusePartition does not count a read as late while the member is down or cut off, nor while it rejoins. An outlier
// gets no such excuse, because its clients are known to fail.
func (m *memberHistory) excusePartition(voter state.Member, r readResult) readResult {
	switch {
	case voter.Unheard():
		m.lastUnheard = r.at
	case r.alive && !r.late:
		m.lastUnheard = time.Time{}
	}
	if r.at.Sub(m.lastUnheard) < rejoinTime && !m.verdict.Outlier {
		r.late = false
	}
	return r
}

// addRead records the read of an observation. Under a slow leader, a single observation can last as long as a
// burst of the fault, and that time is no gap between late reads.
func (m *memberHistory) addRead(r readResult, lasted time.Duration) {
	m.reads = append(slices.DeleteFunc(slices.Clone(m.reads), func(old readResult) bool {
		return r.at.Sub(old.at) > lateWindow
	}), r)
	if r.at.Sub(m.figures.load.At) > 2*metricsInterval && !m.figures.load.Busy {
		m.figures = figures{}
	}
	if r.late {
		if gap := r.at.Sub(m.lastLate); gap > calmGap || (gap > quietGap && !m.verdict.Outlier) {
			m.firstLate, m.relatedReads = r.at, 0
		}
		m.lastLate, m.relatedReads = r.at.Add(min(lasted, quietGap)), m.relatedReads+1
	}
}

// lateTime adds up the time from each late read to the next read. It is zero unless the member showed signs of life
// meanwhile: one that is down, or that only the operator cannot reach, is not slow.
func (m memberHistory) lateTime() time.Duration {
	total, signs := time.Duration(0), 0
	for i, r := range m.reads {
		if r.late {
			total += m.reads[min(i+1, len(m.reads)-1)].at.Sub(r.at)
		}
		if r.late && r.alive {
			signs++
		}
	}
	if signs < 2 {
		return 0
	}
	return total
}

func (h *History) holdsForMajority(holds func(memberHistory) bool) bool {
	return h.countMembers(holds) >= quorum.Majority(len(h.members))
}

// Judge adds the reads of an observation that ended at now, and updates the verdicts.
func (h *History) Judge(c *state.Cluster, now time.Time) {
	replaced := c.Etcd.Leader != 0 && c.Etcd.Leader != h.leader
	h.leader = cmp.Or(c.Etcd.Leader, h.leader)
	for _, m := range c.Voters() {
		known := h.members[m.ID]
		r := known.excusePartition(m, h.judgeRead(c, m))
		known.figures.ownReads += float64(m.Probe.Reads)
		known.addRead(r, now.Sub(c.Now))
		h.members[m.ID] = known
	}
	if replaced {
		h.forgetLateReads()
	}
	for _, m := range c.Voters() {
		h.members[m.ID] = h.judgeMember(c, m)
	}
	h.judgeMajority(c)
}

// forgetLateReads runs after a leader change, because any read may have waited for the former leader. It keeps the
// latest reads if a majority of them was prompt.
func (h *History) forgetLateReads() {
	kept := state.OneIf(h.holdsForMajority(func(m memberHistory) bool {
		return m.latestRead().took > 0 && !m.latestRead().late
	}))
	for _, m := range h.members {
		for i := range len(m.reads) - kept {
			m.reads[i].late = false
		}
	}
}

func (m memberHistory) latestRead() readResult { return m.reads[len(m.reads)-1] }

func (h *History) judgeMember(c *state.Cluster, m state.Member) memberHistory {
	known := h.members[m.ID]
	v, late, calm := &known.verdict, known.lateTime(), c.Now.Sub(known.lastSlow)
	v.LateNow = known.latestRead().late && h.holdsForMajority(func(other memberHistory) bool {
		return 3*other.lateTime() < late && other.latestRead().alive
	})
	switch {
	case v.LateNow && late >= slowShare && (v.Outlier || known.relatedReads >= outlierReads):
		h.markOutlier(c.Now, m, v)
		known.lastSlow = c.Now
		if h.suspicion.member == m.ID {
			h.suspicion = suspicion{}
		}
	case v.Outlier && !v.Recovering && (m.Health != state.Healthy || (late >= slowShare && known.latestRead().late)):
		known.lastSlow = c.Now // it is down, or the others wait for it
	case calm >= relapseTime:
		*v = state.Slowness{}
	case calm >= v.TimeUntilClientsReturn():
		*v = state.Slowness{Episodes: v.Episodes}
	}
	v.Recovering = v.Outlier && c.Now.Sub(known.lastSlow) > calmGap
	return known
}

// markOutlier begins or continues an episode. Its first figures may be from before the fault, so it corrects the cause.
func (h *History) markOutlier(now time.Time, m state.Member, v *state.Slowness) {
	if !v.Outlier || v.Recovering {
		v.Cause, v.Outlier, v.Episodes = "", true, v.Episodes+1
	}
	open := v.Cause == v1alpha1.SlowUnknown || (m.Pod.Clients != "" && now.Sub(h.members[m.ID].firstLate) < lateWindow)
	if cause, evidence := h.findCause(m); v.Cause == "" || (open && cause != v.Cause && cause != v1alpha1.SlowUnknown) {
		v.Cause, v.Detail = cause, h.members[m.ID].describeSymptom()+". It "+evidence
	}
}

// suspicion records a suspected leader; see state.Slowness.Suspected. For an hour, no other member is
// suspected. It ends with its symptom, unless the symptom came back when the member led again.
type suspicion struct {
	member          uint64
	since           time.Time
	ended, relapsed bool
}

func (s suspicion) appliesTo(id uint64) bool { return s.member == id && !s.ended }

// judgeMajority handles late reads through most members. If the followers have no problem of their own, the leader may
// be the cause. A suspicion that is not confirmed is not repeated during the same slowdown.
func (h *History) judgeMajority(c *state.Cluster) {
	lateFor := func(share time.Duration) bool {
		return h.holdsForMajority(func(m memberHistory) bool { return m.lateTime() >= share && !m.verdict.Outlier })
	}
	s, quiet := &h.suspicion, !h.hadLateReadWithin(c.Now, quietGap)
	s.ended = s.ended || (!s.relapsed && quiet)
	switch {
	case s.member != 0 && c.Now.Sub(s.since) >= time.Hour:
		*s = suspicion{}
	case !lateFor(suspectShare):
		h.shared = state.Slowness{}
	case h.shared.Cause != "", quiet:
	case (s.member == 0 || (s.member == h.leader && s.ended)) && h.followersAreFine(c) &&
		h.holdsForMajority(func(m memberHistory) bool { return m.relatedReads >= suspectReads }):
		*s = suspicion{member: h.leader, since: c.Now, relapsed: s.member != 0}
	case lateFor(sharedShare):
		h.shared = h.explainSharedSlowness(c)
	}
}

// verdictOn returns an outlier's own verdict, and the shared verdict for any other voter.
func (h *History) verdictOn(now time.Time, id uint64) state.Slowness {
	m, isVoter := h.members[id]
	v := m.verdict
	switch {
	case !v.Outlier && isVoter:
		v = h.shared
		v.Suspected = h.suspicion.appliesTo(id)
	case now.Sub(m.lastLate) < quietGap && !v.Recovering && m.figures.withoutClients < quietGap:
		v.Failing = m.lastLate.Sub(m.firstLate)
	}
	return v
}

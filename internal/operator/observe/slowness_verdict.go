package observe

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
	// It takes so many related late reads to find an outlier or to suspect a leader. A busy operator reads rarely, and
	// knows nothing about the time in between.
	outlierReads, suspectReads = 3, 2
	// relapseTime is how long episodes are remembered.
	relapseTime = 6 * time.Hour
)

// readResult is what a client of a member would have got at the time of one observation.
type readResult struct {
	at          time.Time
	took, ping  time.Duration
	late, alive bool
}

// memberLatency is what the operator remembers of one member.
type memberLatency struct {
	// reads are those within lateWindow.
	reads   []readResult
	figures figures
	// firstLate and lastLate enclose the latest related late reads.
	firstLate, lastLate time.Time
	related             int
	// verdict keeps its Episodes when it ends. lastSlow is when the member last deserved it.
	verdict  state.Slowness
	lastSlow time.Time
}

func heartbeat(c *state.Cluster) time.Duration {
	return max(member.HeartbeatInterval(c.Object), 100*time.Millisecond)
}

// readOf judges the read through a member. It is late if it takes one and a half heartbeats longer than the member's
// fastest, of which two heartbeats count as distance. A member that starts, stops, defragments or installs a snapshot
// is not judged, nor is one that waits for an election, nor any while the operator has them hash their data.
func (l *latency) readOf(c *state.Cluster, m state.Member) readResult {
	p, known := m.Probe, l.members[m.ID]
	r := readResult{at: c.Now, took: p.ReadTime, ping: p.PingTime, alive: p.Alive()}
	if m.Pod == nil || !m.Pod.Served || m.Pod.Terminating || m.Defragmentation.Running || m.Process.Busy != "" ||
		known.figures.load.Busy || c.Etcd.Hashing || !c.Etcd.Serving && c.Etcd.Leader == 0 && !p.Late {
		return r
	}
	distance := 2 * heartbeat(c)
	for _, before := range known.reads {
		distance = min(distance, cmp.Or(before.took, distance))
	}
	failed := p.Late || p.Stalled || p.Answered && (c.Etcd.ReadLate || p.Leader == 0)
	if r.late = failed || max(r.took, r.ping) >= distance+3*heartbeat(c)/2; l.slowestDisk(c.Etcd.Leader) {
		r.late = m.ID == c.Etcd.Leader // all members wait for the leader's disk
	}
	return r
}

// add records the read of an observation that lasted so long. Under a slow leader, a single one can last as long as a
// burst of the fault, and that time is no gap between late reads.
func (m *memberLatency) add(r readResult, lasted time.Duration) {
	m.reads = append(slices.DeleteFunc(slices.Clone(m.reads), func(old readResult) bool {
		return r.at.Sub(old.at) > lateWindow
	}), r)
	if r.at.Sub(m.figures.load.At) > 2*metricsInterval && !m.figures.load.Busy {
		m.figures = figures{}
	}
	if r.late {
		if gap := r.at.Sub(m.lastLate); gap > calmGap || gap > quietGap && !m.verdict.Outlier {
			m.firstLate, m.related = r.at, 0
		}
		m.lastLate, m.related = r.at.Add(min(lasted, quietGap)), m.related+1
	}
}

// lateTime adds up the time from each late read to the next read. It is zero unless the member showed signs of life
// meanwhile: one that is down, or that only the operator cannot reach, is not slow.
func (m memberLatency) lateTime() time.Duration {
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

func (l *latency) majority(holds func(memberLatency) bool) bool {
	return l.count(holds) >= quorum.Majority(len(l.members))
}

// judge adds the observation, and renews the verdicts.
func (l *latency) judge(c *state.Cluster, now time.Time) {
	replaced := c.Etcd.Leader != 0 && c.Etcd.Leader != l.leader
	l.leader = cmp.Or(c.Etcd.Leader, l.leader)
	for _, m := range c.Voters() {
		known, r := l.members[m.ID], l.readOf(c, m)
		known.figures.ownReads += float64(m.Probe.Reads)
		known.add(r, now.Sub(c.Now))
		l.members[m.ID] = known
	}
	if replaced {
		l.forgetLateReads()
	}
	for _, m := range c.Voters() {
		l.members[m.ID] = l.judgeMember(c, m)
	}
	l.judgeMajority(c)
}

// forgetLateReads follows a change of the leader, for which any read may have waited. The latest reads have not, if a
// majority of them was prompt.
func (l *latency) forgetLateReads() {
	kept := state.OneIf(l.majority(func(m memberLatency) bool { return m.latest().took > 0 && !m.latest().late }))
	for _, m := range l.members {
		for i := range len(m.reads) - kept {
			m.reads[i].late = false
		}
	}
}

func (m memberLatency) latest() readResult { return m.reads[len(m.reads)-1] }

func (l *latency) judgeMember(c *state.Cluster, m state.Member) memberLatency {
	known := l.members[m.ID]
	v, late, calm := &known.verdict, known.lateTime(), c.Now.Sub(known.lastSlow)
	v.LateNow = known.latest().late && l.majority(func(other memberLatency) bool {
		return 3*other.lateTime() < late && other.latest().alive
	})
	switch {
	case v.LateNow && late >= slowShare && (v.Outlier || known.related >= outlierReads):
		l.markOutlier(c.Now, m, v)
		if known.lastSlow = c.Now; l.suspicion.member == m.ID {
			l.suspicion = suspicion{}
		}
	case v.Outlier && !v.Recovering && (m.Health != state.Healthy || late >= slowShare && known.latest().late):
		known.lastSlow = c.Now // it is down, or the others wait for it
	case calm >= relapseTime:
		*v = state.Slowness{}
	case calm >= v.RecoveryTime():
		*v = state.Slowness{Episodes: v.Episodes}
	}
	v.Recovering = v.Outlier && c.Now.Sub(known.lastSlow) > calmGap
	return known
}

// markOutlier begins or continues an episode. Its first figures may be from before the fault, so it corrects the cause.
func (l *latency) markOutlier(now time.Time, m state.Member, v *state.Slowness) {
	if !v.Outlier || v.Recovering {
		v.Cause, v.Outlier, v.Episodes = "", true, v.Episodes+1
	}
	open := v.Cause == v1alpha1.SlowUnknown || m.Pod.Clients != "" && now.Sub(l.members[m.ID].firstLate) < lateWindow
	if cause, evidence := l.cause(m); v.Cause == "" || open && cause != v.Cause && cause != v1alpha1.SlowUnknown {
		v.Cause, v.Detail = cause, l.members[m.ID].symptom()+". It "+evidence
	}
}

// suspicion is of a leader; see state.Slowness.Suspected. It is remembered for an hour, in which no other member is
// suspected. It ends with its symptom, unless the symptom came back when the member led again.
type suspicion struct {
	member          uint64
	since           time.Time
	ended, relapsed bool
}

func (s suspicion) holds(id uint64) bool { return s.member == id && !s.ended }

// judgeMajority handles late reads through most members. If the followers have no problem of their own, the leader may
// be the cause. A suspicion that is not confirmed is not repeated during the same slowdown.
func (l *latency) judgeMajority(c *state.Cluster) {
	lateFor := func(share time.Duration) bool {
		return l.majority(func(m memberLatency) bool { return m.lateTime() >= share && !m.verdict.Outlier })
	}
	s, quiet := &l.suspicion, !l.lateWithin(c.Now, quietGap)
	s.ended = s.ended || !s.relapsed && quiet
	switch {
	case s.member != 0 && c.Now.Sub(s.since) >= time.Hour:
		*s = suspicion{}
	case !lateFor(suspectShare):
		l.shared = state.Slowness{}
	case l.shared.Cause != "", quiet:
	case (s.member == 0 || s.member == l.leader && s.ended) && l.followersAreFine(c) &&
		l.majority(func(m memberLatency) bool { return m.related >= suspectReads }):
		*s = suspicion{member: l.leader, since: c.Now, relapsed: s.member != 0}
	case lateFor(sharedShare):
		l.shared = l.explainShared(c)
	}
}

// slowness is the verdict on a member.
func (l *latency) slowness(now time.Time, id uint64) state.Slowness {
	m, isVoter := l.members[id]
	v := m.verdict
	switch {
	case !v.Outlier && isVoter:
		v = l.shared
		v.Suspected = l.suspicion.holds(id)
	case now.Sub(m.lastLate) < quietGap && !v.Recovering && m.figures.unused < quietGap:
		v.Failing = m.lastLate.Sub(m.firstLate)
	}
	return v
}

package observe

import (
	"cmp"
	"maps"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

const (
	// leastReadings is how many readings in a row must agree, however long they took.
	leastReadings = 3
	// firstWindow is the most that the first slow reading counts for, because slowness may have begun late in it.
	firstWindow = 10 * time.Second
	// longestSilence is how long a suspicion lasts while readings prove nothing.
	longestSilence = time.Minute
	// warmUp is how long after its start a member loads its database and catches up.
	warmUp = 15 * time.Second
	// lagMemory is how long a slow answer to the operator counts as a sign that clients are affected.
	lagMemory = time.Minute
)

// speed is what the operator remembers of one member.
type speed struct {
	// load is the last reading.
	load etcd.Load
	// lagged is when it last answered the operator slowly.
	lagged time.Time
	// closing is since when its Pod has been marked for the restart that closes its connections.
	closing time.Time

	// The latest figures, which are zero until they are known. Not every reading renews all of them.
	fsync, commit time.Duration
	roundTrips    map[uint64]time.Duration
	millicores    int64
	fresh         freshness

	// outlier is about being far slower than the others, and shared about being slow without that.
	outlier, shared streak
	cpuLimit        int64
}

// freshness says what the current reading has measured.
type freshness struct {
	// window is the time since the previous reading; zero if the two cannot be compared.
	window        time.Duration
	fsync, commit bool
}

// slowness is the verdict on the member.
func (s speed) slowness(now time.Time) state.Slowness {
	verdict := cmp.Or(s.outlier.verdict, s.shared.verdict)
	verdict.Recovering = verdict.Outlier && now.Sub(s.outlier.last) > longestSilence
	return verdict
}

// seen adds what an observation shows without the member's metrics.
func (s speed) seen(now time.Time, m state.Member) speed {
	if lagging(m) {
		s.lagged = now
	}
	if s.closing = cmp.Or(s.closing, now); m.Pod == nil || m.Pod.Clients != state.ClientsClosing {
		s.closing = time.Time{}
	}
	if s.outlier.verdict.Cause != "" && m.Health != state.Healthy {
		s.outlier.last = now // a member that is down has not recovered
	}
	if m.Pod != nil && m.Pod.CPULimit != s.cpuLimit {
		if s.cpuLimit != 0 && s.shared.concerns(v1alpha1.SlowCPU) {
			s.shared = streak{}
		}
		s.cpuLimit = m.Pod.CPULimit
	}
	s.outlier.expire(now)
	s.shared.expire(now)
	return s
}

// measure compares a reading with the previous one. A start, a defragmentation or a snapshot is not slowness.
func (s *speed) measure(m state.Member, load etcd.Load) {
	before, window := s.load, load.At.Sub(s.load.At)
	if s.load = load; before.At.IsZero() || before.Process != load.Process || window <= 0 {
		s.fsync, s.commit, s.roundTrips, s.millicores = 0, 0, nil, 0
		return
	}
	if before.Busy || load.Busy || before.Finished != load.Finished || m.Defragmentation.Running ||
		m.Pod.RunningFor < warmUp {
		return
	}
	// A throttled member takes seconds to answer, so the length of one window is not exact.
	used := int64(1000 * (load.CPU - before.CPU) / window)
	s.fresh.window, s.millicores = window, (used+cmp.Or(s.millicores, used))/2
	if mean, measured := load.Fsyncs.MeanSince(before.Fsyncs); measured {
		s.fsync, s.fresh.fsync = mean, true
	}
	if mean, measured := load.Commits.MeanSince(before.Commits); measured {
		s.commit, s.fresh.commit = mean, true
	}
	roundTrips := map[uint64]time.Duration{}
	maps.Copy(roundTrips, s.roundTrips)
	for peer, timings := range load.RoundTrips {
		if mean, measured := timings.MeanSince(before.RoundTrips[peer]); measured {
			roundTrips[peer] = mean
		}
	}
	s.roundTrips = roundTrips
}

// judgeSpeeds adds the current reading to each member's streaks.
func judgeSpeeds(c *state.Cluster, members map[uint64]speed) {
	for _, m := range c.Voters() {
		s := members[m.ID]
		switch found := (comparison{c, m, members}).find(); {
		case found.Outlier:
			s.outlier.add(c.Now, s.fresh.window, found)
		case found.Cause != "":
			s.shared.add(c.Now, s.fresh.window, found)
			s.outlier.interrupt(s.fresh)
		default:
			s.outlier.interrupt(s.fresh)
			s.shared.interrupt(s.fresh)
		}
		members[m.ID] = s
	}
}

// streak turns slow readings into a verdict, which then lasts until they have been normal for state.SlowRecovery.
type streak struct {
	// readings counts the slow readings in a row. They began at since, and the latest had this cause.
	readings int
	since    time.Time
	cause    v1alpha1.SlowCause
	// latest is the time of the latest slow reading.
	latest time.Time
	// last is when two in a row were last slow. A single one may be a single fsync, and does not delay a recovery.
	last    time.Time
	verdict state.Slowness
}

func (s *streak) add(now time.Time, window time.Duration, found finding) {
	if s.readings == 0 || s.cause != found.Cause && found.Cause == v1alpha1.SlowNetwork {
		s.readings, s.since = 0, now.Add(-min(window, firstWindow))
	}
	changed := s.cause != found.Cause
	if s.readings, s.cause, s.latest = s.readings+1, found.Cause, now; s.readings > 1 {
		s.last = now
	}
	proven := s.readings >= leastReadings && now.Sub(s.since) >= found.patience
	// The figures of a verdict are not renewed, or every reading would rewrite the status.
	if proven && (s.verdict.Cause == "" || s.verdict.Cause != found.Cause && !changed) {
		s.verdict = found.Slowness
	}
}

// interrupt ends the run of slow readings, unless this reading has not measured their cause.
func (s *streak) interrupt(fresh freshness) {
	if fresh.fsync || fresh.window > 0 && s.cause != v1alpha1.SlowDisk {
		s.readings = 0
	}
}

func (s *streak) expire(now time.Time) {
	if now.Sub(s.last) >= state.SlowRecovery {
		s.verdict = state.Slowness{}
	}
	if now.Sub(s.latest) > longestSilence {
		s.readings = 0
	}
}

// open reports whether there is a suspicion or a verdict.
func (s *streak) open() bool { return s.readings > 0 || s.verdict.Cause != "" }

func (s *streak) concerns(cause v1alpha1.SlowCause) bool {
	return s.readings > 0 && s.cause == cause || s.verdict.Cause == cause
}

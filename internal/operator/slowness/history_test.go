package slowness

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/cluster/usage"
)

// behavior is how one member behaves for a second. Times are in milliseconds.
type behavior struct {
	// jitter is added to every other ping.
	read, fsync, jitter int
	millicores, limit   int64
	// A hung member answers only pings, and a dead one nothing. One without a leader or without entries fails reads.
	hung, dead, noLeader, noEntries bool
	busy, unreadable, starting      bool
	hashing                         bool
	// unheard means that the leader does not hear a dead member either.
	unheard bool
}

// behaviors are those of three members, of which the first one leads.
type behaviors [3]behavior

// latencyTest is a cluster that is observed every second.
type latencyTest struct {
	history History
	last    *state.Cluster
	loads   [3]usage.Load
	seconds int
	leader  int
	idle    bool
	scrapes int
	// lasts is the duration of an observation.
	lasts time.Duration
}

// run observes for that long, and describes the verdicts.
func (s *latencyTest) run(seconds int, members behaviors) string {
	c := statetest.Formed(3).Build()
	began := c.Now
	c.Etcd.Leader = c.Members[s.leader].ID
	s.last = c
	for end := s.seconds + seconds; s.seconds < end; s.seconds++ {
		c.Now, c.Etcd.MeasureAgain = began.Add(time.Duration(s.seconds)*time.Second), 0
		for i, b := range members {
			s.advance(c, &c.Members[i], b)
		}
		s.observe(c, members)
	}
	var verdicts []string
	for _, m := range c.Members {
		switch v := m.Slowness; {
		case v.Outlier:
			verdicts = append(verdicts, fmt.Sprint(m.Slot, " ", v.Cause))
		case v.Suspected:
			verdicts = append(verdicts, fmt.Sprint(m.Slot, " suspected"))
		case m.Slow() && m.Slot == 0:
			verdicts = append(verdicts, fmt.Sprint("all ", v.Cause))
		}
	}
	return strings.Join(verdicts, ", ")
}

func (s *latencyTest) observe(c *state.Cluster, members behaviors) {
	s.history.TrackVoters(c)
	if s.history.NeedsLoads(c.Now) {
		s.scrapes++
		loads := map[uint64]usage.Load{}
		for i, m := range c.Members {
			if m.Probe.Alive() && !members[i].unreadable {
				loads[m.ID] = s.loads[i]
			}
		}
		s.history.AddLoads(c.Now, loads)
	}
	s.history.Judge(c, c.Now.Add(s.lasts))
	s.history.Describe(c, c.Now.Add(s.lasts))
}

func (s *latencyTest) advance(c *state.Cluster, m *state.Member, b behavior) {
	ms := func(n int) time.Duration { return time.Duration(max(n, 1)) * time.Millisecond }
	c.Etcd.Hashing = c.Etcd.Hashing || b.hashing
	m.Pod.WasReady, m.Pod.CPULimit = !b.starting, b.limit
	m.Probe.ReadTime, m.Probe.PingTime, m.Probe.Stalled = ms(b.read), ms(b.jitter*(s.seconds%2)), b.noEntries
	if b.unheard {
		m.Peer = state.PeerInactive
	}
	if !s.idle {
		m.Probe.Revision = int64(s.seconds)
	}
	l := &s.loads[m.Slot]
	l.At, l.Busy, l.Open, l.CPU = c.Now, b.busy, 1, l.CPU+ms(int(b.millicores))
	switch {
	case b.dead:
		m.Probe = state.Probe{Late: true}
	case b.hung:
		m.Probe = state.Probe{Late: true, PingTime: ms(1)}
		l.Received += 1000
	case b.noLeader:
		m.Probe.Leader, m.Probe.ReadTime = 0, 0
	case !b.noEntries:
		l.Fsyncs = usage.Timings{Count: l.Fsyncs.Count + 1, Seconds: l.Fsyncs.Seconds + ms(b.fsync).Seconds()}
	}
}

func TestHistory_Verdicts(t *testing.T) {
	disk, lossy, waits := behavior{read: 900, fsync: 400}, behavior{read: 500, jitter: 200}, behavior{read: 900}
	loaded := behavior{read: 900, millicores: 900}
	for name, row := range map[string]struct {
		members behaviors
		seconds int
		want    string
	}{
		"a slow disk":                        {behaviors{1: disk}, 15, "1 Disk"},
		"not for a few seconds":              {behaviors{1: disk}, 7, ""},
		"a hung disk":                        {behaviors{1: {hung: true}}, 15, "1 Disk"},
		"an isolated member":                 {behaviors{1: {noLeader: true}}, 15, "1 Network"},
		"a wrong MTU":                        {behaviors{1: {noEntries: true}}, 15, "1 Network"},
		"a lossy link":                       {behaviors{2: lossy}, 30, "2 Network"},
		"a throttled member":                 {behaviors{2: {read: 500, millicores: 60, limit: 60}}, 15, "2 CPU"},
		"without metrics":                    {behaviors{2: {read: 900, unreadable: true}}, 15, "2 Unknown"},
		"the leader's fsync counts":          {behaviors{0: {fsync: 80}}, 45, "0 Disk"},
		"a follower's fsync alone does not":  {behaviors{1: {fsync: 80, read: 100}}, 300, ""},
		"a member that is down is not slow":  {behaviors{1: {dead: true}}, 300, ""},
		"nor is one that starts":             {behaviors{1: {hung: true, starting: true}}, 300, ""},
		"nor one that defragments":           {behaviors{1: {hung: true, busy: true}}, 300, ""},
		"nor a leader that hashes for us":    {behaviors{{hung: true, hashing: true}}, 300, ""},
		"healthy followers wait for someone": {behaviors{lossy, waits, waits}, 10, "0 suspected"},
		"two slow disks are no outliers":     {behaviors{waits, disk, disk}, 60, "all Disk"},
		"all nodes are short of CPU":         {behaviors{lossy, lossy, lossy}, 60, "all Network"},
		"all members are overloaded":         {behaviors{loaded, loaded, loaded}, 60, "all CPU"},
		"a busy moment is not reported":      {behaviors{disk, disk, disk}, 15, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := &latencyTest{}
			s.run(10, behaviors{})
			if got := s.run(row.seconds, row.members); got != row.want {
				t.Errorf("got %q, want %q", got, row.want)
			}
		})
	}
}

// A read takes two round trips, and a third if it waits for a write.
func TestHistory_DistantMemberIsNoOutlier(t *testing.T) {
	for _, roundTrip := range []int{30, 70, 110} {
		s := &latencyTest{}
		for range 20 {
			if got := s.run(2, behaviors{2: {read: 2 * roundTrip}}) + s.run(8, behaviors{2: {read: 3 * roundTrip}}); got != "" {
				t.Fatalf("%d ms away, after %d s: %s", roundTrip, s.seconds, got)
			}
		}
	}
}

func TestHistory_JudgesTheShare(t *testing.T) {
	for late, want := range map[int]string{1: "", 3: "1 Unknown"} {
		s, got := &latencyTest{}, ""
		for range 10 {
			s.run(late, behaviors{1: {read: 900}})
			got = s.run(10-late, behaviors{})
		}
		if got != want {
			t.Errorf("late for %d s of every 10: got %q, want %q", late, got, want)
		}
	}
}

func TestHistory_RelapseIsAvoidedForLonger(t *testing.T) {
	s := &latencyTest{}
	for _, minutes := range []int{5, 10, 20, 40, 40} {
		s.run(30, behaviors{1: {read: 900}})
		if s.run(60*minutes-5, behaviors{}) == "" || s.run(10, behaviors{}) != "" {
			t.Fatalf("it did not return after %d minutes", minutes)
		}
	}
	s.run(int(relapseTime.Seconds()), behaviors{})
	if s.run(30, behaviors{1: {read: 900}}); s.last.Members[1].Slowness.Episodes != 1 {
		t.Errorf("after a long calm: %+v", s.last.Members[1].Slowness)
	}
}

func TestHistory_SuspicionEndsWithItsSymptom(t *testing.T) {
	s, late := &latencyTest{}, behaviors{{read: 900}, {read: 900}, {read: 900}}
	for _, step := range []struct {
		when    string
		seconds int
		members behaviors
		want    string
	}{
		{"while reads are late", 10, late, "0 suspected"},
		{"soon after they are prompt again", 20, behaviors{}, ""},
		{"a minute later", 60, behaviors{}, ""},
		{"in a relapse under the same leader", 10, late, "0 suspected"},
		{"for most of the next hour", 3500, behaviors{}, "0 suspected"},
		{"after that hour", 100, behaviors{}, ""},
	} {
		if got := s.run(step.seconds, step.members); got != step.want {
			t.Fatalf("%s: got %q, want %q", step.when, got, step.want)
		}
	}
}

// The first observation after a transfer still waits for the starved member, here for six seconds.
func TestHistory_FirstReadUnderNewLeader(t *testing.T) {
	late := behavior{read: 900}
	for want, first := range map[string]behaviors{"0 Unknown": {late}, "0 suspected": {late, late, late}} {
		s := &latencyTest{}
		s.run(10, behaviors{late, late, late})
		s.leader = 1
		s.run(1, first)
		s.seconds += 5
		if got := s.run(3, behaviors{late}); got != want {
			t.Errorf("after %+v: got %q, want %q", first, got, want)
		}
	}
}

func TestHistory_RareReadsBlameNoMember(t *testing.T) {
	late := behavior{read: 900}
	for _, row := range []struct {
		members      behaviors
		reads, every int
		want         string
	}{
		{behaviors{late}, 5, 39, ""},
		{behaviors{late, late, late}, 2, 18, ""},
		{behaviors{late}, 2, 10, ""},
		{behaviors{late}, 3, 10, "0 Unknown"},
	} {
		s, got := &latencyTest{}, ""
		for range row.reads {
			got = s.run(1, row.members)
			s.seconds += row.every - 1
		}
		if got != row.want {
			t.Errorf("%d late reads, %d s apart: got %q, want %q", row.reads, row.every, got, row.want)
		}
	}
}

func TestHistory_OneLongReadInEachBurst(t *testing.T) {
	s, late, got := &latencyTest{}, behavior{read: 5000}, ""
	s.run(10, behaviors{})
	for range 2 {
		s.lasts = 11 * time.Second
		s.run(1, behaviors{late, late, late})
		s.lasts, s.seconds = 0, s.seconds+11
		got = s.run(8, behaviors{})
	}
	if want := "0 suspected"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestHistory_IdleClusterCostsNothing(t *testing.T) {
	s := &latencyTest{idle: true}
	if s.run(600, behaviors{}); s.scrapes != 0 || s.last.Etcd.MeasureAgain != 0 || s.last.Etcd.Written {
		t.Errorf("it read the metrics %d times, and observed %+v", s.scrapes, s.last.Etcd)
	}
}

func TestHistory_AfterAPartition(t *testing.T) {
	for name, row := range map[string]struct {
		rejoins int
		want    string
	}{
		"it rejoins at once":       {0, ""},
		"it takes twelve seconds":  {12, ""},
		"it still finds no leader": {30, "1 Network"},
	} {
		var s latencyTest
		s.run(30, behaviors{})
		s.run(3, behaviors{1: {dead: true}})
		s.run(23, behaviors{1: {dead: true, unheard: true}})
		s.run(row.rejoins, behaviors{1: {noLeader: true}})
		if got := s.run(2, behaviors{}); got != row.want {
			t.Errorf("%s: the verdicts are %q, want %q", name, got, row.want)
		}
	}
}

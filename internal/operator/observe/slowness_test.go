package observe

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
)

// figures are how one member behaves between two reconciles. Times are in milliseconds.
type figures struct {
	fsync, commit, link, read int
	millicores, limit         int64
	busy, unreadable          bool
}

// speedTest is a cluster of three that is reconciled every five seconds.
type speedTest struct {
	observer Observer
	loads    map[uint64]etcd.Load
	seconds  int
	idle     bool
	readings atomic.Int32
}

// run reconciles for that long, and describes the slow members.
func (s *speedTest) run(seconds int, members [3]figures) string {
	var verdicts []string
	for end := s.seconds + seconds; s.seconds < end; s.seconds += 5 {
		c := statetest.Formed(3).Build()
		c.Now, c.Etcd.Serving = c.Now.Add(time.Duration(s.seconds)*time.Second), false // there is no etcd to write to
		s.advance(c, members)
		s.observer.readSlowness(context.Background(), c)
		verdicts = nil
		for _, m := range c.Members {
			if m.Slow() {
				verdicts = append(verdicts, fmt.Sprint(m.Slot, " ", m.Slowness.Cause, " ", m.Slowness.Outlier))
			}
		}
	}
	return strings.Join(verdicts, ", ")
}

func (s *speedTest) advance(c *state.Cluster, members [3]figures) {
	add := func(t etcd.Timings, ms int) etcd.Timings {
		return etcd.Timings{Count: t.Count + 1, Seconds: t.Seconds + float64(max(ms, 1))/1000}
	}
	next, unreadable := map[uint64]etcd.Load{}, map[uint64]bool{}
	for i, f := range members {
		m := &c.Members[i]
		m.Pod.RunningFor, m.Pod.CPULimit, m.Probe.ReadTime = time.Hour, f.limit, time.Duration(f.read)*time.Millisecond
		if !s.idle {
			m.Probe.Revision += int64(s.seconds)
		}
		l := s.loads[m.ID]
		l.At = c.Now
		l.Fsyncs, l.Commits, l.Busy = add(l.Fsyncs, f.fsync), add(l.Commits, f.commit), f.busy
		l.CPU += time.Duration(5*f.millicores) * time.Millisecond
		trips := map[uint64]etcd.Timings{}
		maps.Copy(trips, l.RoundTrips)
		for j, peer := range c.Members {
			if j != i && s.seconds%30 == 0 {
				trips[peer.ID] = add(trips[peer.ID], f.link+members[j].link)
			}
		}
		l.RoundTrips = trips
		next[m.ID], unreadable[m.ID] = l, f.unreadable
	}
	s.loads, s.observer.Now = next, func() time.Time { return c.Now }
	s.observer.ReadLoad = func(_ context.Context, _ string, id uint64) (etcd.Load, error) {
		if s.readings.Add(1); unreadable[id] {
			return etcd.Load{}, errors.New("timeout")
		}
		return next[id], nil
	}
}

func TestReadSlowness_Verdicts(t *testing.T) {
	throttled := figures{millicores: 60, limit: 60, read: 300, fsync: 90}
	for name, row := range map[string]struct {
		members [3]figures
		seconds int
		want    string
	}{
		"one slow disk":                   {[3]figures{1: {fsync: 200}}, 20, "1 Disk true"},
		"not before 20 s":                 {[3]figures{1: {fsync: 200}}, 15, ""},
		"slow commits":                    {[3]figures{1: {commit: 400}}, 20, "1 Disk true"},
		"far worse, but fast enough":      {[3]figures{1: {fsync: 40}}, 300, ""},
		"slow, but not far worse":         {[3]figures{{fsync: 5}, {fsync: 90}, {fsync: 30}}, 300, ""},
		"two slow disks are no outliers":  {[3]figures{{fsync: 200}, {fsync: 300}, {}}, 60, "0 Disk false, 1 Disk false"},
		"a busy moment is not reported":   {[3]figures{{fsync: 200}, {fsync: 300}, {fsync: 160}}, 50, ""},
		"a defragmentation":               {[3]figures{1: {fsync: 200, busy: true}}, 300, ""},
		"a lossy link hides its metrics":  {[3]figures{2: {link: 150, read: 400, unreadable: true}}, 125, "2 Network true"},
		"a distant member":                {[3]figures{2: {link: 40, read: 80}}, 300, ""},
		"a link that delays no request":   {[3]figures{2: {link: 150}}, 300, ""},
		"throttled alone":                 {[3]figures{0: throttled}, 20, "0 CPU true"},
		"throttled like any leader would": {[3]figures{throttled, {limit: 60}, {limit: 60}}, 20, "0 CPU false"},
		"near the limit, and fast":        {[3]figures{0: {millicores: 29, limit: 30}}, 300, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := &speedTest{}
			s.run(15, [3]figures{})
			if got := s.run(row.seconds, row.members); got != row.want {
				t.Errorf("got %q, want %q", got, row.want)
			}
		})
	}
}

func TestReadSlowness_NeedsReadingsInARow(t *testing.T) {
	s := &speedTest{}
	for range 20 {
		if got := s.run(5, [3]figures{}) + s.run(15, [3]figures{1: {fsync: 900}}); got != "" {
			t.Fatalf("after %d s: %s", s.seconds, got)
		}
	}
}

func TestReadSlowness_RelapseDelaysRecovery(t *testing.T) {
	s, slow := &speedTest{}, [3]figures{1: {fsync: 200}}
	s.run(60, slow)
	s.run(240, [3]figures{})
	s.run(10, slow)
	s.run(100, [3]figures{})
	s.run(5, slow) // a single reading is no relapse
	if got := s.run(185, [3]figures{}); got == "" {
		t.Error("it recovered less than five minutes after its relapse")
	}
	if got := s.run(15, [3]figures{}); got != "" {
		t.Errorf("after five minutes: %s", got)
	}
}

func TestReadSlowness_IdleClusterIsNotRead(t *testing.T) {
	s := &speedTest{idle: true}
	s.run(600, [3]figures{})
	for _, p := range s.observer.paces.All() {
		if n := s.readings.Load(); n != 0 || p.members != nil {
			t.Errorf("it took %d readings, and remembers %v", n, p.members)
		}
	}
	s.run(5, [3]figures{1: {read: 80}})
	if s.run(600, [3]figures{}); s.readings.Load() != 6 {
		t.Errorf("one slow request caused %d readings, want two of each member", s.readings.Load())
	}
}

// A rollout or a new member waits for the slow member to be healthy, and its restart waits for them.
func TestReadSlowness_PostponedRestartGetsFullReads(t *testing.T) {
	c := statetest.Formed(3).Build()
	began, slow := c.Now, c.Members[1]
	slow.Pod.MemberID = slow.ID
	var p pace
	for _, step := range []struct {
		after   time.Duration
		clients state.Clients
		hurried bool
	}{
		{0, state.ClientsAllowed, false}, {time.Minute, state.ClientsClosing, true},
		{time.Minute + closingTime/2, state.ClientsClosing, true}, {time.Minute + closingTime, state.ClientsClosing, false},
		{time.Hour, state.ClientsClosing, false},
		{2 * time.Hour, state.ClientsAllowed, false}, {3 * time.Hour, state.ClientsClosing, true},
	} {
		c.Now, slow.Pod.Clients = began.Add(step.after), step.clients
		if got := p.restartIsNear(c.Now, *slow.Pod); got != step.hurried {
			t.Errorf("after %s with the label %s: hurried is %t", step.after, step.clients, got)
		}
		p = p.carriedOver(c)
	}
}

package observe

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

// The time counts from when the operator first saw it, by its own clock.
func TestSightings_NotReadySince(t *testing.T) {
	const ahead = 10 * time.Minute // is how far the operator's clock is ahead of the others
	written := statetest.Now
	observed := func(s *firstSeenTimes, after time.Duration, since time.Time) *state.Cluster {
		c := statetest.Formed(3).Member(1, func(m *state.Member) { m.Pod.Ready, m.Pod.NotReadySince = false, since }).
			With(func(c *state.Cluster) {
				c.Now, c.Nodes["node-1"] = written.Add(ahead+after), state.Node{NotReadySince: since}
			}).Build()
		*s = s.recordFirstSeen(c)
		return c
	}
	s := &firstSeenTimes{}
	seen := func(what string, c *state.Cluster, want time.Time) {
		t.Helper()
		if pod, node := c.Members[1].Pod.NotReadySince, c.Nodes["node-1"].NotReadySince; !pod.Equal(want) || !node.Equal(want) {
			t.Errorf("%s: the Pod counts from %v, the node from %v; want %v", what, pod, node, want)
		}
	}
	first := written.Add(ahead)
	seen("the first sight", observed(s, 0, written), first)
	seen("a later one", observed(s, time.Minute, written), first)
	seen("after it was ready in between", observed(s, 2*time.Minute, written.Add(time.Minute)), first.Add(2*time.Minute))
	seen("ready", observed(s, 3*time.Minute, time.Time{}), time.Time{})
	seen("after it was seen to be ready", observed(s, 4*time.Minute, written), first.Add(4*time.Minute))
	seen("written by a clock that is ahead of the operator's", observed(s, 0, first.Add(time.Hour)), first)
	seen("by an operator that was restarted", observed(&firstSeenTimes{}, 5*time.Minute, written), first.Add(5*time.Minute))
	*s = nil
	seen("after the cluster was gone", observed(s, 6*time.Minute, written), first.Add(6*time.Minute))
}

func TestSightings_NodeGoneSince(t *testing.T) {
	s := &firstSeenTimes{}
	observed := func(after time.Duration) time.Time {
		c := statetest.Formed(3).With(func(c *state.Cluster) {
			c.Now = c.Now.Add(after)
			delete(c.Nodes, "node-1")
		}).Build()
		*s = s.recordFirstSeen(c)
		if len(c.GoneSince) != 1 {
			t.Errorf("these are gone: %v, want node-1 alone", c.GoneSince)
		}
		return c.GoneSince["node-1"]
	}
	for _, after := range []time.Duration{0, time.Minute} {
		if got := observed(after); !got.Equal(statetest.Now) {
			t.Errorf("after %s it is gone since %v, want %v", after, got, statetest.Now)
		}
	}
}

func TestSightings_KeepMonotonicClock(t *testing.T) {
	c := statetest.Formed(1).Member(0, func(m *state.Member) { m.Pod.NotReadySince = statetest.Now }).Build()
	c.Now = time.Now()
	firstSeenTimes{}.recordFirstSeen(c)
	for what, at := range map[string]time.Time{"not ready": c.Members[0].Pod.NotReadySince, "known": c.Members[0].Pod.Seen} {
		if !strings.Contains(at.String(), " m=") { // see time.Time.String
			t.Errorf("the Pod is %s since %s, which has no monotonic clock reading", what, at)
		}
	}
}

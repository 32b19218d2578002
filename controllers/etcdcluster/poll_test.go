package etcdcluster

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

// settles reports the states that can change without an event, and so need polling.
func TestSettles(t *testing.T) {
	probe := func(p state.Probe) *statetest.Builder {
		return statetest.Formed(3).Member(1, func(m *state.Member) { m.Probe = p })
	}
	for name, tt := range map[string]struct {
		cluster *statetest.Builder
		want    bool
	}{
		"not when all is well": {statetest.Formed(3), false},
		"when a member does not follow the leader": {
			statetest.Formed(3).Member(1, func(m *state.Member) { m.Probe.Leader = 0 }), true},
		"when a member is connected and answers late": {probe(state.Probe{Err: "no answer in time", Late: true}), true},
		"when no majority serves":                     {statetest.Formed(3).NotServing(), true},
		"not when a reconnect will signal the member's return": {
			probe(state.Probe{Err: "cannot be connected to"}), false},
	} {
		t.Run(name, func(t *testing.T) {
			if got := etcdRunsButIsUnhealthy(tt.cluster.Build()); got != tt.want {
				t.Errorf("settles: %v, want %v", got, tt.want)
			}
		})
	}
}

func TestStarting_RecentlyStartedMember(t *testing.T) {
	for name, tt := range map[string]struct {
		running time.Duration
		want    bool
	}{
		"it has just started":                  {time.Second, true},
		"it has run for a long time":           {time.Hour, false},
		"the clock of its node is ahead of us": {-time.Hour, false},
	} {
		c := statetest.Formed(3).With(func(c *state.Cluster) {
			for i := range c.Members {
				c.Members[i].Pod.RunningFor = time.Hour
			}
			c.Members[1].Pod.RunningFor = tt.running
		}).Build()
		if got := memberJustStarted(c); got != tt.want {
			t.Errorf("%s: %v, want %v", name, got, tt.want)
		}
	}
}

func TestPolls_BackOff(t *testing.T) {
	var p pollSchedule
	start := time.Now()
	usual := time.Duration(0)
	for _, look := range []struct {
		what          string
		at            time.Duration
		took          time.Duration
		settles, news bool
		want          time.Duration
	}{
		{what: "all is well", want: usual},
		{what: "a member is unsettled", at: time.Hour, settles: true, want: settlingPoll},
		{what: "it has been unsettled for a while", at: time.Hour + 8*time.Second, settles: true, want: 2 * time.Second},
		{what: "it answers late", at: time.Hour + 8*time.Second, took: 3 * time.Second, settles: true, want: 3 * time.Second},
		{what: "a step ran, or a member started", at: time.Hour + 20*time.Second, settles: true, news: true, want: settlingPoll},
		{what: "it stays unsettled", at: 2 * time.Hour, settles: true, want: usual},
		{what: "all is well again", at: 3 * time.Hour, want: usual},
		{what: "it is unsettled again", at: 4 * time.Hour, settles: true, want: settlingPoll},
	} {
		now := start.Add(look.at)
		got := p.nextDelay(now.Add(-look.took), now, look.settles, look.news)
		if look.want == usual && (got < poll || got >= 2*poll) || look.want != usual && got != look.want {
			t.Errorf("%s: requeued after %s, want %s (0s for %s to %s)", look.what, got, look.want, poll, 2*poll)
		}
	}
}

func TestRestingPoll_GrowsWithClusterCount(t *testing.T) {
	for clusters, least := range map[int]time.Duration{
		0: poll, 1: poll, 200: poll, 1000: 74 * time.Second, 100_000: 2 * time.Minute,
	} {
		if got := idlePollInterval(clusters); got < least || got >= 2*least {
			t.Errorf("with %d clusters the interval is %s, want %s to %s", clusters, got, least, 2*least)
		}
	}
}

func TestReconcile_KeepsConnectionsUnlessManyClusters(t *testing.T) {
	r := newRecorded(t, filepath.Join("testdata", "release-2026-11"))
	r.reconcile(3)
	if !r.connected {
		t.Error("the connections of the only cluster are closed between reconciles")
	}
	for n := range 1000 {
		r.reconciler.Metrics.markFirstSeen(client.ObjectKey{Namespace: "default", Name: fmt.Sprint(n)}, time.Now())
	}
	next, err := r.reconcile(1)
	if err != nil || r.connected {
		t.Errorf("with 1000 other clusters, connections are kept for %s (%v)", next.RequeueAfter, err)
	}
}

package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// report is what a follower says about the other one.
type report int

const (
	unreadable report = iota
	disconnected
	connected
)

// linked sets what demo-1 and demo-2 report about each other, and for how long both have run.
func linked(b *statetest.Builder, first, second report, age time.Duration) *statetest.Builder {
	set := func(r report, peer uint64) func(*state.Member) {
		return func(m *state.Member) {
			if m.Pod.RunningFor = age; r != unreadable {
				m.Links = map[uint64]bool{peer: r == connected}
			}
		}
	}
	return b.Member(1, set(first, b.ID(2))).Member(2, set(second, b.ID(1))).
		With(func(c *state.Cluster) { c.Etcd.LinksRead = true })
}

func TestLeader_Links_LeaderWaitsForFollowers(t *testing.T) {
	restart := func() *statetest.Builder { return statetest.Formed(3).Leader(0).Outdate(0).PDB(3) }
	b := restart()
	move := steps.MoveLeader{From: "demo-0", To: "demo-1", FromID: b.ID(0), ToID: b.ID(1)}
	const young = 10 * time.Second
	preferring := statetest.Formed(3).Leader(0).With(func(c *state.Cluster) {
		c.Object.Annotations = map[string]string{v1alpha1.AnnotationPreferredLeader: "demo-1"}
	})
	scenarios{
		"both still dial the former address": {
			cluster: linked(restart(), disconnected, disconnected, young), wake: 500 * time.Millisecond,
			blocked: []string{"RollingOut of demo-0: demo-1 | demo-2", "RollingOut of demo-0"},
		},
		"one has reached the other": {
			cluster: linked(restart(), disconnected, connected, young), step: move, blocked: []string{"RollingOut of demo-0"},
		},
		"without metrics, DNS gets its time": {
			cluster: linked(restart(), unreadable, unreadable, young),
			blocked: []string{"RollingOut of demo-0", "RollingOut of demo-0"},
		},
		"without metrics, the rollout continues after that": {
			cluster: linked(restart(), unreadable, disconnected, time.Hour), step: move, blocked: []string{"RollingOut of demo-0"},
		},
		"a link that stays down blocks the rollout": {
			cluster: linked(restart(), disconnected, disconnected, time.Hour),
			blocked: []string{"RollingOut of demo-0: demo-1 | demo-2", "RollingOut of demo-0"},
		},
		"a preferred leader waits too": {
			cluster: linked(preferring, disconnected, disconnected, young),
			pending: []string{"MovingLeader of demo-0: demo-1 | demo-2"},
		},
		"a scale-down waits too": {
			cluster: linked(statetest.Formed(5).Leader(0).Replicas(3), disconnected, disconnected, young),
			blocked: []string{"ScalingDown of demo-4: demo-1 | demo-2"},
		},
	}.run(t)
}

func TestLeader_Links_DownIsReported(t *testing.T) {
	for age, want := range map[time.Duration]int{10 * time.Second: 0, time.Hour: 1} {
		d := plan.Next(linked(statetest.Formed(3).Leader(0).Outdate(0), disconnected, disconnected, age).Build())
		if len(d.Problems.Warnings()) != want || want == 1 && d.Problems.Warnings()[0].Cause != reasons.PeersDisconnected {
			t.Errorf("after %s the problems are %v, want %d PeersDisconnected", age, d.Problems.Warnings(), want)
		}
	}
}

func TestLeader_Links_DownBlocksNoRepair(t *testing.T) {
	for name, b := range map[string]*statetest.Builder{
		"a lost member is replaced": statetest.Formed(5).Leader(0).NoPod(4).NoVolume(4),
		"a missing Pod is created":  statetest.Formed(5).Leader(0).NoPod(4),
		"a full leader is defragmented": statetest.Formed(3).Leader(0).Volumes("8Gi").Database("2Gi", "100Mi", 0).
			NoSpace(0),
	} {
		want := plan.Next(b.Build()).Step
		got := plan.Next(linked(b, disconnected, disconnected, time.Hour).Build()).Step
		if want == nil || got == nil || got.String() != want.String() {
			t.Errorf("%s: the step is %v, want %v", name, got, want)
		}
	}
}

func TestLeader_Links_ReadOnlyWhenNeeded(t *testing.T) {
	for name, test := range map[string]struct {
		cluster *statetest.Builder
		want    bool
	}{
		"at rest":                    {statetest.Formed(5), false},
		"one follower would be left": {statetest.Formed(3).Leader(0).Outdate(1), false},
		"several would be left":      {statetest.Formed(5).Leader(0).Outdate(1), true},
		"the leader is next":         {statetest.Formed(3).Leader(0).Outdate(0), true},
	} {
		if got := plan.Next(test.cluster.Build()).Needs.Links; got != test.want {
			t.Errorf("%s: Needs.Links is %t, want %t", name, got, test.want)
		}
	}
}

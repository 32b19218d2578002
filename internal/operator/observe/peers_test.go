package observe

import (
	"context"
	"errors"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/observe/observetest"
)

// look is one observation: its time, the leader's metrics, and the expected result for demo-1.
type look struct {
	after      time.Duration // since the first
	leadership etcd.Leadership
	gone       bool // the leader says that the connection is lost
	snapshot   int  // the attempt that is on its way
	received   float64
	sent       float64
	failures   float64
	err        error
	answers    bool // demo-1 answers, so that the leader is not asked

	want  state.LeaderConnection
	again time.Duration
	stuck time.Duration
}

// One second of silence is proven by two readings a second apart, under the same leadership. The second must be
// current.
func TestReadPeers_SilenceNeedsTwoReadings(t *testing.T) {
	const second, half = time.Second, 500 * time.Millisecond
	active, inactive := state.PeerActive, state.PeerInactive
	for name, looks := range map[string][]look{
		"the first reading proves nothing, and later ones do": {
			{want: active, again: second}, {after: second, want: inactive, again: second, stuck: 29 * second},
			{after: 30 * second, want: inactive},
		},
		"an early reading returns the time left to wait": {
			{want: active, again: second}, {after: half, want: active, again: half},
			{after: second, want: inactive, again: second, stuck: 29 * second},
		},
		"traffic arrives between the readings": {
			{want: active, again: second}, {after: second, received: 1, want: active},
			{after: 2*second - 1, received: 1, want: active, again: 1}, {
				after: 2 * second, received: 1, want: inactive, again: second, stuck: 29 * second,
			},
		},
		"new traffic resets the silence": {
			{want: active, again: second}, {after: second, want: inactive, again: second, stuck: 29 * second},
			{after: 2 * second, received: 1, want: active},
			{after: 2*second + half, received: 1, want: active, again: half},
		},
		"a counter reset starts over": {
			{received: 5, want: active, again: second}, {after: second, received: 3, want: active, again: second},
			{after: 2 * second, received: 3, want: inactive, again: second, stuck: 29 * second},
		},
		"the leader changed": {
			{leadership: etcd.Leadership{Member: 1}, want: active, again: second},
			{after: second, leadership: etcd.Leadership{Member: 2}, want: active, again: second},
		},
		"the leader was restarted": {
			{leadership: etcd.Leadership{Process: 1}, want: active, again: second},
			{after: second, leadership: etcd.Leadership{Process: 2}, want: active, again: second},
		},
		"the leader lost leadership in between": {
			{leadership: etcd.Leadership{Changes: 1}, want: active, again: second},
			{after: second, leadership: etcd.Leadership{Changes: 2}, want: active, again: second},
		},
		"the leader reports the connection as lost": {{gone: true, want: inactive, again: second, stuck: 30 * second}},
		"traffic on a connection that is reported as lost keeps the removal waiting": {
			{gone: true, want: inactive, again: second, stuck: 30 * second},
			{after: time.Minute, gone: true, received: 1, want: inactive, again: second, stuck: 30 * second},
		},
		"traffic decides while the leader retries a snapshot": {
			{gone: true, snapshot: 2, want: active, again: second},
			{after: second, gone: true, snapshot: 2, received: 1, want: active},
			{after: 2 * second, gone: true, snapshot: 2, received: 1, want: inactive, again: second, stuck: 29 * second},
		},
		"silence counts from when the connection is restored": {
			{want: active, again: second}, {after: half, gone: true, want: inactive, again: second, stuck: 30 * second},
			{after: second, want: active, again: second},
		},
		"a member that answered in between was not silent": {
			{want: active, again: second}, {after: half, answers: true}, {after: second, want: active, again: second},
		},
		"a failed reading in between does not reset the silence": {
			{want: active, again: second}, {after: half, err: errors.New("lost"), want: state.PeerUnknown},
			{after: second, want: inactive, again: second, stuck: 29 * second},
		},
		"a leader holds two connections, and gives up both under load": {
			{gone: true, failures: 5, want: inactive, again: second, stuck: 30 * second},
			{after: 5 * second, gone: true, sent: 1e6, failures: 6, want: inactive, again: second, stuck: 25 * second},
			{after: 10 * second, gone: true, sent: 2e6, failures: 7, want: inactive},
		},
		"an idle leader is not stuck": {
			{want: active, again: second}, {after: 9 * second, sent: 5e3, want: inactive, again: second, stuck: 21 * second},
			{after: 10 * second, sent: 5e3, want: inactive},
		},
		"a leader that is sending may be stuck": {
			{want: active, again: second}, {after: 10 * second, sent: 5e4, want: inactive, again: second, stuck: 20 * second},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var at look
			id := statetest.Formed(3).ID(1)
			o := &Observer{
				Now: func() time.Time { return statetest.Now.Add(at.after) },
				Prober: observetest.Prober{Peers: func(context.Context, string, uint64) (etcd.PeerReading, error) {
					return etcd.PeerReading{
						Snapshots:  map[uint64]int{id: at.snapshot},
						Leadership: at.leadership, Active: map[uint64]bool{id: !at.gone}, Received: map[uint64]float64{id: at.received},
						Sent: map[uint64]float64{id: at.sent}, Failures: map[uint64]float64{id: at.failures},
					}, at.err
				}},
			}
			for i, l := range looks {
				at = l
				b := statetest.Formed(3)
				if !l.answers {
					b.Unreachable(1)
				}
				c := b.Build()
				o.readLeaderViewOfPeers(t.Context(), c)
				if m := c.Members[1]; m.Peer != l.want || m.PeerStuck != l.stuck || c.Etcd.ListenAgain != l.again {
					t.Errorf("observation %d: peer %d, stuck for %v, again after %v; want %d, %v, %v", i, m.Peer, m.PeerStuck,
						c.Etcd.ListenAgain, l.want, l.stuck, l.again)
				}
			}
		})
	}
}

// A member that is known not to run gets a new Pod without delay.
func TestSilent_SkipsMembersKnownToBeDown(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(b *statetest.Builder)
		want   bool
	}{
		"its Pod is missing":            {change: func(b *statetest.Builder) { b.NoPod(1) }},
		"its container was not started": {change: func(b *statetest.Builder) { b.Crash(1) }},
		"it never had a Pod": {change: func(b *statetest.Builder) {
			b.NoPod(1).With(func(c *state.Cluster) {
				c.Members[1].Volume, c.Members[1].Launched, c.Members[1].Started = nil, false, false
			})
		}},
		"it is not in the latch, and ran on a node that is not ready": {want: true, change: func(b *statetest.Builder) {
			b.NoPod(1).With(func(c *state.Cluster) {
				c.Members[1].Launched, c.Nodes[c.Members[1].Volume.Node] = false, state.Node{}
			})
		}},
		"its first Pod waits for a node": {change: func(b *statetest.Builder) {
			b.Crash(1).With(func(c *state.Cluster) {
				c.Members[1].Pod.Node, c.Members[1].Volume.Node, c.Members[1].Pod.VolumeWasNew = "", "", true
			})
		}},
		"its new Pod is unscheduled, and its previous node is not ready": {want: true, change: func(b *statetest.Builder) {
			b.Crash(1).With(func(c *state.Cluster) {
				c.Members[1].Pod.Node, c.Members[1].Pod.VolumeWasNew = "", true
				c.Nodes[c.Members[1].Volume.Node] = state.Node{}
			})
		}},
		"its Pod and PVC are gone": {want: true, change: func(b *statetest.Builder) {
			b.NoPod(1).Member(1, func(m *state.Member) { m.Volume = nil })
		}},
		"they are gone, and its kubelet reported the exit": {change: func(b *statetest.Builder) {
			b.NoPod(1).Member(1, func(m *state.Member) { m.Volume, m.CleanStop = nil, "its-pod" })
		}},
		"its container runs": {change: func(b *statetest.Builder) { b.Unreachable(1) }, want: true},
		"its node is not ready": {want: true, change: func(b *statetest.Builder) {
			b.NoPod(1).With(func(c *state.Cluster) { c.Nodes[c.Members[1].Volume.Node] = state.Node{} })
		}},
		"its Pod's node is not ready": {want: true, change: func(b *statetest.Builder) {
			b.Crash(1).With(func(c *state.Cluster) { c.Nodes[c.Members[1].Pod.Node] = state.Node{} })
		}},
		"no node can be read": {want: true, change: func(b *statetest.Builder) {
			b.NoPod(1).With(func(c *state.Cluster) { c.Nodes = nil })
		}},
	} {
		t.Run(name, func(t *testing.T) {
			b := statetest.Formed(3)
			tt.change(b)
			if got := len(listUnresponsiveMembers(b.Build())) > 0; got != tt.want {
				t.Errorf("asked: %t, want %t", got, tt.want)
			}
		})
	}
}

func TestWindow_SpansSeveralHeartbeats(t *testing.T) {
	c := statetest.Formed(3).Build()
	if got := peerSilenceThreshold(c); got != time.Second {
		t.Errorf("%v with etcd's own heartbeat of 100ms, want 1s", got)
	}
	slow := statetest.Formed(3).Spec(func(s *v1alpha1.EtcdClusterSpec) {
		s.Etcd = &v1alpha1.EtcdOptions{HeartbeatInterval: &metav1.Duration{Duration: 2 * time.Second}}
	}).Build()
	if got := peerSilenceThreshold(slow); got != 6*time.Second {
		t.Errorf("%v with a heartbeat of 2s, want 6s", got)
	}
	lowered := statetest.Formed(3).Member(1, func(m *state.Member) {
		m.Pod.Args = append(m.Pod.Args, "--heartbeat-interval=10000")
	}).Build()
	if got := peerSilenceThreshold(lowered); got != 30*time.Second {
		t.Errorf("%v with a heartbeat of 10s that a member was started with, want 30s", got)
	}
}

func TestReadPeers_ShutDownNeedsTwoWitnesses(t *testing.T) {
	for name, row := range map[string]struct{ refused, active, shutDown, stuck bool }{
		"it has closed its port and left raft": {refused: true, shutDown: true},
		"it still serves its watches":          {refused: true, active: true},
		"its machine may hang":                 {stuck: true},
	} {
		c := statetest.Formed(5).Retire(4).Unreachable(4).Build()
		m := &c.Members[4]
		m.Pod.Terminating, m.Probe.Refused = true, row.refused
		o := &Observer{Now: time.Now, Prober: observetest.Prober{Peers: func(context.Context, string, uint64) (etcd.PeerReading, error) {
			return etcd.PeerReading{Active: map[uint64]bool{m.ID: row.active}}, nil
		}}}
		if o.readLeaderViewOfPeers(t.Context(), c); m.ShutDown != row.shutDown || (m.PeerStuck > 0) != row.stuck {
			t.Errorf("%s: shut down: %t, stuck for %s", name, m.ShutDown, m.PeerStuck)
		}
	}
}

func TestFollowSnapshot_TimesOneAttempt(t *testing.T) {
	o := &Observer{Now: time.Now}
	for i, row := range []struct {
		number int
		term   float64
		since  int // the reading at which the attempt was first seen; -1 for none
	}{{0, 1, -1}, {1, 1, 1}, {1, 1, 1}, {2, 1, 3}, {2, 2, 4}, {0, 2, -1}} {
		c := statetest.Formed(2).Replicas(3).Learner(2).Build()
		c.Now = statetest.Now.Add(time.Duration(i) * time.Second)
		o.trackSnapshotTransfer(c, etcd.PeerReading{
			Leadership: etcd.Leadership{Changes: row.term}, Snapshots: map[uint64]int{c.Learner().ID: row.number},
		})
		var want time.Time
		if row.since >= 0 {
			want = statetest.Now.Add(time.Duration(row.since) * time.Second)
		}
		if got := c.Learner().SnapshotSince; !got.Equal(want) {
			t.Errorf("reading %d: the snapshot has been on its way since %v, want %v", i, got, want)
		}
	}
}

package etcdcluster

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

func TestNeighborWaker(t *testing.T) {
	var w neighborWaker
	nodes := w.start()
	for _, row := range []struct {
		name    string
		at      time.Duration
		node    string
		peer    state.LeaderConnection
		unready bool
		wakes   []string
	}{
		{name: "only the operator is cut off", node: "a", peer: state.PeerActive},
		{name: "no leader reports", node: "a", peer: state.PeerUnknown},
		{name: "the leader hears nothing", node: "a", peer: state.PeerInactive, wakes: []string{"a"}},
		{name: "a woken cluster finds its own member", at: 3 * time.Second, node: "a", peer: state.PeerInactive},
		{name: "another node dies", at: 4 * time.Second, node: "b", peer: state.PeerInactive, wakes: []string{"b"}},
		{name: "the minute is not over", at: 59 * time.Second, node: "a", peer: state.PeerInactive},
		{name: "Kubernetes has noticed", at: time.Minute, node: "a", peer: state.PeerInactive, unready: true},
		{name: "the node fails again", at: 2 * time.Minute, node: "a", peer: state.PeerInactive, wakes: []string{"a"}},
	} {
		c := statetest.Formed(3).Unreachable(1).Member(1, func(m *state.Member) {
			m.Peer, m.Pod.Node, m.Pod.Ready = row.peer, row.node, !row.unready
		}).Build()
		c.Now = c.Now.Add(row.at)
		w.wakeNeighborsOfUnheardMembers(c)
		var woken []string
		for len(nodes) > 0 {
			woken = append(woken, (<-nodes).Object.GetName())
		}
		if !slices.Equal(woken, row.wakes) {
			t.Errorf("%s: the clusters on %v are woken, want those on %v", row.name, woken, row.wakes)
		}
	}
}

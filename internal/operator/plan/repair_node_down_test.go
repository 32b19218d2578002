package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

func TestRepair_NodeDown_Member(t *testing.T) {
	three := func() *statetest.Builder { return statetest.Formed(3) }
	node := func(n state.Node) func(*state.Cluster) { return func(c *state.Cluster) { c.Nodes["node-1"] = n } }
	since := func(d time.Duration) state.Node { return state.Node{NotReadySince: ago(d)} }
	off := func(d time.Duration) state.Node { return state.Node{NotReadySince: ago(d), OutOfService: true} }
	dead := func(b *statetest.Builder) *statetest.Builder {
		return b.Member(1, func(m *state.Member) { m.Probe, m.Pod.Ready, m.Peer = state.Probe{}, false, state.PeerInactive })
	}
	peer := func(p state.LeaderConnection) func(*state.Member) { return func(m *state.Member) { m.Peer = p } }
	const long = 5 * time.Minute
	inZone := func(m *state.Member) { m.Volume.PV = &state.PV{Searched: true, Zonal: true} }
	waiting := func(since time.Duration) *statetest.Builder {
		return dead(three()).With(func(c *state.Cluster) { delete(c.Nodes, "node-1") }).Member(1, inZone).
			Member(1, func(m *state.Member) { m.Pod.Node, m.Pod.Running, m.Pod.Created = "", false, ago(since) })
	}
	const stays = "its node node-1 is not ready and still holds its volume"
	const nowhereElse = "its node node-1 is out of service, and no other node can attach its volume"
	scenarios{
		"is waited for at first": {
			cluster: dead(three()).With(node(since(2 * time.Minute))), wake: 3 * time.Minute,
			blocked: []string{"MemberUnhealthy about demo-1: node-1 | 2026-11-21T12:03:00Z", "StartingMember: demo-1"},
		},
		"as long as the spec says": {
			cluster: dead(three()).With(node(since(2 * time.Minute))).Spec(repairAfter(time.Hour)), wake: 58 * time.Minute,
			blocked: []string{"MemberUnhealthy about demo-1: 2026-11-21T12:58:00Z", "StartingMember: demo-1"},
		},
		"counts from the creation of its Pod: downtime during hibernation does not count": {
			cluster: dead(three()).With(node(since(10*time.Hour))).Member(1, func(m *state.Member) {
				m.Pod.Node, m.Pod.Pinned, m.Pod.Running, m.Pod.Created = "", "node-1", false, ago(time.Minute)
			}), wake: 4 * time.Minute,
			blocked: []string{"MemberUnhealthy about demo-1: 2026-11-21T12:04:00Z", "StartingMember: demo-1"},
		},
		"is then replaced": {
			cluster: dead(three()).With(node(since(long))).PDB(3).Retire(1), step: gone(three(), 1, stays),
			blocked: []string{"ReplacingMember of demo-1: node-1", "StartingMember: demo-1"},
		},
		"is not replaced while the start of the outage is unknown": {
			cluster: dead(three()).With(node(state.Node{})), blocked: []string{starting},
		},
		"is not replaced while the leader is connected to it": {
			cluster: dead(three()).With(node(since(long))).Member(1, peer(state.PeerActive)),
			blocked: []string{"StartingMember: demo-1"},
		},
		"is checked again when the leader's silence can be proven": {
			cluster: dead(three()).With(node(since(long))).Member(1, peer(state.PeerActive)).
				With(func(c *state.Cluster) { c.Etcd.ListenAgain = time.Second }), wake: time.Second,
			blocked: []string{"StartingMember: demo-1"},
		},
		"is not replaced while the leader's connection to it is unknown": {
			cluster: dead(three()).With(node(since(long))).Member(1, peer(state.PeerUnknown)).
				With(func(c *state.Cluster) { c.Etcd.PeersErr = "connection refused" }),
			blocked: []string{"MemberUnhealthy of demo-1: node-1", "StartingMember: demo-1"},
		},
		"is not replaced while it answers the operator": {
			cluster: three().Member(1, func(m *state.Member) { m.Probe.Leader = 0 }).With(node(since(long))),
			blocked: []string{"StartingMember: demo-1"},
		},
		"is replaced even if its Pod is stuck terminating": {
			cluster: dead(three()).Terminate(1).With(node(since(long))).PDB(3).Retire(1), step: gone(three(), 1, stays),
			blocked: []string{"ReplacingMember of demo-1: node-1", "StartingMember: demo-1 | node-1 | node-1"},
		},
		"is replaced also when its Pod waits for that node": {
			cluster: dead(three()).With(node(since(long))).PDB(3).Retire(1).
				Member(1, func(m *state.Member) {
					m.Pod.Node, m.Pod.Pinned, m.Pod.Running, m.Pod.Created = "", "node-1", false, ago(long)
				}),
			step: gone(three(), 1, stays), blocked: []string{"ReplacingMember of demo-1: node-1", "StartingMember: demo-1"},
		},
		"is replaced although another is being deleted on another such node": {
			cluster: dead(statetest.Formed(5)).Replicas(5).Terminate(1, 2).With(node(since(long))).
				With(func(c *state.Cluster) { c.Nodes["node-2"] = since(time.Minute) }).PDB(5).Retire(1),
			step:    gone(statetest.Formed(5), 1, stays),
			blocked: []string{"ReplacingMember of demo-1: node-1", "StartingMember: demo-1 | node-1 | node-1"},
		},
		"is started elsewhere if the node is out of service and the volume can be attached elsewhere": {
			cluster: dead(three()).NoPod(1).With(node(off(long))).Member(1, attachable("node-1", "node-2")),
			step:    start(resumed(3, 1)),
		},
		"is replaced if the volume cannot be attached elsewhere": {
			cluster: dead(three()).NoPod(1).Retire(1).With(node(off(long))).Member(1, attachable("node-1")),
			step:    gone(three(), 1, nowhereElse), blocked: []string{"ReplacingMember of demo-1: node-1"},
		},
		"is replaced when the other nodes take no Pods": {
			cluster: dead(three()).NoPod(1).Retire(1).With(node(off(long))).Member(1, attachable("node-1", "node-2")).
				With(func(c *state.Cluster) { c.Nodes["node-2"] = state.Node{Ready: true, Unschedulable: true} }),
			step: gone(three(), 1, nowhereElse), blocked: []string{"ReplacingMember of demo-1: node-1"},
		},
		"is never replaced if nodes cannot be read": {
			cluster: dead(three()).With(func(c *state.Cluster) { c.Nodes = nil }), blocked: []string{starting},
		},
		"with its data in its Pod is replaced too": {
			cluster: dead(statetest.Ephemeral(3)).With(node(since(long))).PDB(3).Retire(1),
			step:    gone(three(), 1, "its data is on node node-1, which is not ready"),
			blocked: []string{"ReplacingMember of demo-1: node-1", "StartingMember: demo-1"},
		},
		"is lost at once if the node with its volume was deleted, even if its Pod is still listed": {
			cluster: dead(three()).With(func(c *state.Cluster) { delete(c.Nodes, "node-1") }).Member(1, attachable()).PDB(3).Retire(1),
			step:    gone(three(), 1, "there is no node where its PVC "+volume(three(), 1)+" can be attached"),
			blocked: []string{"ReplacingMember of demo-1", "StartingMember: demo-1"},
		},
		"gets a pending Pod if its deleted node may get a successor in the zone": {
			cluster: three().NoPod(1).With(func(c *state.Cluster) { delete(c.Nodes, "node-1") }).Member(1, inZone),
			step:    start(resumed(3, 1)),
		},
		"waits for a successor node": {
			cluster: waiting(time.Minute), wake: 4 * time.Minute,
			blocked: []string{
				"MemberUnhealthy about demo-1: " + volume(three(), 1) + " | 2026-11-21T12:04:00Z",
				"StartingMember: demo-1",
			},
		},
		"waits for a successor from when the node was deleted, not drained": {
			cluster: waiting(time.Hour).With(func(c *state.Cluster) { c.GoneSince = map[string]time.Time{"node-1": ago(time.Minute)} }),
			wake:    4 * time.Minute,
			blocked: []string{"MemberUnhealthy about demo-1: 2026-11-21T12:04:00Z", "StartingMember: demo-1"},
		},
		"does not wait forever for a successor node": {
			cluster: waiting(long).PDB(3).Retire(1), step: gone(three(), 1, "there is no node where its PVC "+volume(three(), 1)+" can be attached"),
			blocked: []string{"ReplacingMember of demo-1", "StartingMember: demo-1"},
		},
		"a deleted node does not prove that the process has exited": {
			cluster: three().NoPod(1).With(func(c *state.Cluster) { delete(c.Nodes, "node-1") }).
				Member(1, attachable()).Member(1, peer(state.PeerActive)),
			step:    start(resumed(3, 1)),
			blocked: []string{"MemberUnhealthy of demo-1: " + volume(three(), 1)},
		},
		"is only reported with manual repair": {
			cluster: dead(three()).With(node(since(long))).Spec(manual),
			blocked: []string{
				"MemberLost about demo-1 with action: node-1 | kubectl -n default annotate --overwrite etcdclusters.quorate.dev demo quorate.dev/replace-member=" + metadata.FormatID(three().ID(1)),
				"StartingMember: demo-1",
			},
		},
		"gets a pending Pod if its node was deleted and repair is manual": {
			cluster: nodeless(three().NoPod(1), 1).Spec(manual), step: start(resumed(3, 1)),
			blocked: []string{"MemberLost about demo-1 with action"},
		},
		"gets a pending Pod if its node was deleted and another member is down": {
			cluster: nodeless(three().NoPod(1), 1).Crash(2).Serving(), step: startTogether(resumed(3, 1)),
			blocked: []string{
				"MemberUnhealthy", "ReplacingMember of demo-1: 0 of 2 | 2", "ReplacingMember of demo-1",
				"StartingMember: demo-2",
			},
		},
		"a learner is given up as well": {
			cluster: three().Replicas(5).Learner(3).Launch(3).Run(3).Seal(3).Retire(3).
				With(func(c *state.Cluster) { c.Nodes["node-3"] = since(long) }).
				Member(3, func(m *state.Member) { m.Probe, m.Peer = state.Probe{}, state.PeerInactive }),
			step:    gone(three().Learner(3), 3, "its node node-3 is not ready and still holds its volume"),
			blocked: []string{"ScalingDown of demo-3: node-3"},
		},
	}.run(t)
}

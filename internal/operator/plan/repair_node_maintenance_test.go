package plan_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// evictedFor is a cluster whose demo-1 has waited for a node that long. Its volume can be attached to these hosts.
func evictedFor(d time.Duration, hosts ...string) *statetest.Builder {
	return statetest.Formed(3).With(onNodes(3)).PDB(3).Member(1, func(m *state.Member) {
		m.Probe, m.Peer = state.Probe{}, state.PeerInactive
		m.Volume.Node, m.Volume.PV = "node-1", &state.PV{Searched: true, Zonal: true, Hosts: hosts}
		m.Pod.Ready, m.Pod.Running, m.Pod.Node, m.Pod.Waiting = false, false, "", "Unschedulable"
		m.Pod.Created = statetest.Now.Add(-d)
	})
}

func lastNode(n state.Node) func(*state.Cluster) {
	return func(c *state.Cluster) { c.Nodes["node-1"] = n }
}

func recorded(d state.NodeDrain) func(*state.Member) {
	return func(m *state.Member) { m.Volume.NodeDrain = d }
}

func TestRepair_Maintenance_MemberIsAwaited(t *testing.T) {
	off := func(d time.Duration, n state.Node) *statetest.Builder {
		n.NotReadySince = statetest.Now.Add(-d)
		return evictedFor(d, "node-1").With(lastNode(n))
	}
	deleted := func(d time.Duration) *statetest.Builder {
		return evictedFor(d).With(func(c *state.Cluster) { delete(c.Nodes, "node-1") })
	}
	cordoned, wasCordoned := state.Node{Unschedulable: true}, recorded(state.NodeDrain{Cordoned: true})
	impatient := func(s *v1alpha1.EtcdClusterSpec) {
		s.Repair = &v1alpha1.RepairSpec{After: &metav1.Duration{Duration: 5 * time.Minute}}
	}
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		removed bool
	}{
		"a cordoned node may be down for 29 minutes": {off(29*time.Minute, cordoned), false},
		"but not for 30":                           {off(30*time.Minute, cordoned), true},
		"a node that was not cordoned gets 5":      {off(5*time.Minute, state.Node{}), true},
		"repair.after applies to cordoned nodes":   {off(5*time.Minute, cordoned).Spec(impatient), true},
		"a node that is out of service has failed": {off(5*time.Minute, state.Node{Unschedulable: true, OutOfService: true}), true},
		"a cordoned node may be replaced":          {deleted(29*time.Minute).Member(1, wasCordoned), false},
		"but not forever":                          {deleted(30*time.Minute).Member(1, wasCordoned), true},
		"a deleted node without a cordon gets 5":   {deleted(5 * time.Minute), true},
	} {
		t.Run(name, func(t *testing.T) {
			step := plan.Next(row.cluster.Build()).Step
			if _, removes := step.(steps.RemoveMember); removes != row.removed {
				t.Errorf("the step is %v, want a removal: %t", step, row.removed)
			}
		})
	}
}

func TestRepair_Maintenance_NoPinAfterConfirmedStop(t *testing.T) {
	movable := func() *statetest.Builder {
		return evictedFor(time.Hour, "node-1", "node-2").With(lastNode(state.Node{NotReadySince: statetest.Now}))
	}
	if step := plan.Next(movable().Build()).Step; step != nil {
		t.Errorf("the step is %v, although node-2 can attach the volume", step)
	}
	for drain, want := range map[state.NodeDrain]string{{}: "node-1", {Cordoned: true}: "node-1", {Stopped: true}: ""} {
		step, starts := plan.Next(movable().NoPod(1).Member(1, recorded(drain)).Build()).Step.(steps.StartMembers)
		if !starts || step.Members[0].Start.Node != want {
			t.Errorf("with the record %+v, the step is %+v, want a Pod pinned to %q", drain, step, want)
		}
	}
}

func TestRepair_Maintenance_Record(t *testing.T) {
	both := state.NodeDrain{Cordoned: true, Stopped: true}
	asleep := func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = new(true) }
	running := func(cordoned ...int) *statetest.Builder { return statetest.Formed(3).With(onNodes(3, cordoned...)) }
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		want    state.NodeDrain
	}{
		"nothing at rest":               {running(), state.NodeDrain{}},
		"nothing during a restart":      {running().NoPod(1), state.NodeDrain{}},
		"a cordon":                      {running(1), state.NodeDrain{Cordoned: true}},
		"an eviction":                   {evictedFor(0, "node-1").With(onNodes(3, 1)), both},
		"a stop for hibernation":        {evictedFor(0).Spec(asleep).NoPod(1), state.NodeDrain{Stopped: true}},
		"a node that is down keeps it":  {evictedFor(0).Member(1, recorded(both)).With(lastNode(state.Node{})), both},
		"a node that is down adds none": {evictedFor(0).With(lastNode(state.Node{Unschedulable: true})), state.NodeDrain{}},
		"the member's return clears it": {running().Member(1, recorded(both)), state.NodeDrain{}},
	} {
		t.Run(name, func(t *testing.T) {
			c := row.cluster.Build()
			volume := c.Members[1].Volume
			got := volume.NodeDrain
			for _, ensure := range plan.Next(c).Ensures {
				if record, is := ensure.(steps.RecordDrain); is && record.Volume == volume.Name {
					got = record.NodeDrain
				}
			}
			if got != row.want {
				t.Errorf("the PVC records %+v, want %+v", got, row.want)
			}
		})
	}
}

func TestRepair_Drain_UnschedulableVoter(t *testing.T) {
	evicted := func() *statetest.Builder {
		return statetest.Formed(3).With(onNodes(3, 1)).Member(1, attachable("node-1")).Member(1, func(m *state.Member) {
			m.Pod.Node, m.Pod.Running, m.Pod.Ready, m.Pod.Waiting = "", false, false, "Unschedulable: 1 node(s) were unschedulable"
			m.Volume.Node, m.Probe, m.Peer = "node-1", state.Probe{}, state.PeerInactive
		})
	}
	scenarios{
		"is waited for, and can be replaced on request": {
			cluster: evicted(), blocked: []string{"StartingMember: demo-1 | Unschedulable | 1"},
		},
		"is merely waited for when another node can take it": {
			cluster: evicted().Member(1, attachable("node-1", "node-2")),
			blocked: []string{"StartingMember: demo-1 | Unschedulable | 1 | unschedulable"},
		},
	}.run(t)
}

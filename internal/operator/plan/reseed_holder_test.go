package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

const holderPod = "demo-volume-holder"

// holderChange says what the decision does with the holder.
func holderChange(d plan.Decision) string {
	for _, ensure := range d.Ensures {
		switch s := ensure.(type) {
		case steps.HoldVolume:
			return map[bool]string{false: "holds on ", true: "locks on "}[s.Lock] + s.Node
		case steps.DeleteHelper:
			if s.Name == holderPod {
				return "deleted"
			}
		}
	}
	return ""
}

func TestReseed_Holder_FollowsTheCopy(t *testing.T) {
	on := func(m takeoverCase, n state.Node) takeoverCase {
		return m.and(func(c *state.Cluster, _ *state.Reseed) { c.Nodes = map[string]state.Node{"node-7": n} })
	}
	heldOn := func(m takeoverCase, node string) takeoverCase {
		return m.and(func(c *state.Cluster, r *state.Reseed) {
			c.Holder = &state.VolumeHolderPod{Pod: holderPod, Volume: r.Volume.Name, Node: node}
		})
	}
	ready := state.Node{Ready: true}
	sandboxed := on(fenced(), ready)
	sandboxed.Spec(func(s *v1alpha1.EtcdClusterSpec) {
		s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{RuntimeClassName: new("gvisor")}}
	})
	for name, row := range map[string]struct {
		cluster takeoverCase
		want    string
	}{
		"a trial needs none":               {on(tried(), ready), ""},
		"the final copy gets one":          {on(fenced(), ready), "locks on node-7"},
		"a sandbox shares no locks":        {sandboxed, "holds on node-7"},
		"a drain is not obstructed":        {on(fenced(), state.Node{Ready: true, Unschedulable: true}), ""},
		"it stays after the copy":          {heldOn(copied(), "node-7"), ""},
		"it makes way for another Pod":     {heldOn(fenced(), "node-6"), "deleted"},
		"it ends with a canceled takeover": {heldOn(canceled(), "node-7"), "deleted"},
		"it does not keep a deleted PVC": {
			heldOn(fenced(), "node-7").and(func(_ *state.Cluster, r *state.Reseed) { r.Volume.Terminating = true }), "deleted",
		},
	} {
		t.Run(name, func(t *testing.T) {
			if got := holderChange(plan.Next(row.cluster.Build())); got != row.want {
				t.Errorf("the holder is %q, want %q", got, row.want)
			}
		})
	}
}

func TestReseed_Holder_HandsOverToFirstMember(t *testing.T) {
	first := func(node, waiting string, age time.Duration) *statetest.Builder {
		return statetest.Formed(1).Member(0, func(m *state.Member) {
			m.Probe, m.Pod.Running, m.Pod.Ready = state.Probe{}, false, false
			m.Pod.Node, m.Pod.Preferred, m.Pod.Waiting, m.Pod.Created = node, "node-0", waiting, statetest.Now.Add(-age)
		}).Unlisted().NotServing()
	}
	switched := func(ago time.Duration) *statetest.Builder {
		return first("", "", 0).NoPod(0).With(func(c *state.Cluster) { c.Latch.Since = c.Now.Add(-ago) })
	}
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		want    string
	}{
		"not before its Pod exists":        {switched(0), ""},
		"not before it is scheduled":       {first("", "", 0), ""},
		"not before it has the volume":     {first("node-0", "ContainerCreating", time.Second), ""},
		"once it runs":                     {statetest.Formed(1), "deleted"},
		"if the node has no room for both": {first("", "Unschedulable", 0), "deleted"},
		"if the member is on another node": {first("node-1", "ContainerCreating", 0), "deleted"},
		"if a quota may keep its Pod out":  {switched(10 * time.Second), "deleted"},
		"if the member does not start":     {first("node-0", "ContainerCreating", 10*time.Second), "deleted"},
	} {
		t.Run(name, func(t *testing.T) {
			d := plan.Next(row.cluster.With(onNodes(2)).With(func(c *state.Cluster) {
				c.Holder = &state.VolumeHolderPod{Pod: holderPod, Volume: c.Members[0].Volume.Name, Node: "node-0"}
			}).Build())
			if got := holderChange(d); got != row.want {
				t.Errorf("the holder is %q, want %q", got, row.want)
			}
		})
	}
}

func TestReseed_Holder_PlacesFirstMember(t *testing.T) {
	for name, row := range map[string]struct {
		locks               bool
		node                state.Node
		required, preferred string
	}{
		"it prefers the holder's node":   {node: state.Node{Ready: true}, preferred: "node-0"},
		"it must see the lock":           {node: state.Node{Ready: true}, locks: true, required: "node-0"},
		"not a cordoned node":            {node: state.Node{Ready: true, Unschedulable: true}},
		"nor a tainted one":              {node: state.Node{Ready: true, Repels: true}, locks: true},
		"nor one that is out of service": {node: state.Node{Ready: true, OutOfService: true}, locks: true},
		"an unready node is a fence":     {required: "node-0"},
	} {
		t.Run(name, func(t *testing.T) {
			c := statetest.Formed(1).Unlisted().NotServing().NoPod(0).With(onNodes(2)).Build()
			c.Nodes["node-0"] = row.node
			c.Holder = &state.VolumeHolderPod{Pod: holderPod, Volume: c.Members[0].Volume.Name, Node: "node-0", Locks: row.locks}
			step, starts := plan.Next(c).Step.(steps.StartMembers)
			if !starts {
				t.Fatal("the member is not started")
			}
			if s := step.Members[0].Start; s.Node != row.required || s.PreferredNode != row.preferred {
				t.Errorf("it requires %q and prefers %q, want %q and %q", s.Node, s.PreferredNode, row.required, row.preferred)
			}
		})
	}
}

func TestReseed_Holder_PendingPodLosesItsPreference(t *testing.T) {
	for node, wantDeleted := range map[string]bool{"": true, "node-0": false} {
		c := statetest.Formed(1).Member(0, func(m *state.Member) {
			m.Probe, m.Pod.Running, m.Pod.Ready = state.Probe{}, false, false
			m.Pod.Node, m.Pod.Preferred = node, "node-0"
		}).Unlisted().NotServing().With(onNodes(2)).Build()
		if _, deleted := plan.Next(c).Step.(steps.DeletePod); deleted != wantDeleted {
			t.Errorf("on the node %q, the Pod is deleted: %t, want %t", node, deleted, wantDeleted)
		}
	}
}

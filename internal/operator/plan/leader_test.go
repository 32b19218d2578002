package plan_test

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestLeader_PreferredLeader(t *testing.T) {
	transfer := steps.MoveLeader{From: memberAt(0), To: memberAt(2), FromID: statetest.Formed(3).ID(0), ToID: statetest.Formed(3).ID(2)}
	three := func() *statetest.Builder { return statetest.Formed(3) }
	prefer := func(b *statetest.Builder, name string) *statetest.Builder {
		return b.With(annotated(v1alpha1.AnnotationPreferredLeader, name))
	}
	node := func(n state.Node) func(*state.Cluster) { return func(c *state.Cluster) { c.Nodes["node-2"] = n } }
	scenarios{
		"leadership is transferred to it": {
			cluster: prefer(three(), "demo-2"),
			step:    transfer,
		},
		"it already leads":       {cluster: prefer(three(), "demo-0")},
		"no voter has that name": {cluster: prefer(three(), "demo-7"), pending: []string{`AsSpecified: "demo-7" | demo-0, demo-1, demo-2`}},
		"also while another member is down": {
			cluster: prefer(three().Crash(1), "demo-2"), blocked: []string{starting}, step: transfer,
		},
		"not while it is down itself": {
			cluster: prefer(three().Crash(2), "demo-2"), blocked: []string{"StartingMember: demo-2"}, pending: []string{"MovingLeader of demo-2"},
		},
		"before a scale-up": {cluster: prefer(three(), "demo-2").Replicas(5), step: transfer},
		"not on a cordoned node": {
			cluster: prefer(three(), "demo-2").With(node(state.Node{Ready: true, Unschedulable: true})),
			pending: []string{"MovingLeader of demo-2"},
		},
		"not on a node that is not ready": {
			cluster: prefer(three(), "demo-2").With(node(state.Node{})), pending: []string{"MovingLeader of demo-2"},
		},
	}.run(t)
}

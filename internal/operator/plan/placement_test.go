package plan_test

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestPlacement_VotersShareNode(t *testing.T) {
	crowded := func(spare string) *statetest.Builder {
		return statetest.Formed(3).Member(1, onNode("node-0")).With(func(c *state.Cluster) { c.Spare, c.NoSpare = spare, spare == "" })
	}
	const olderPods = "AsSpecified: predate"
	reported := []string{"AsSpecified: demo-0 | demo-1 | node-0 | node-3 | kubectl -n default annotate --overwrite etcdclusters.quorate.dev demo quorate.dev/replace-member=" + metadata.FormatID(statetest.Formed(3).ID(1)), olderPods}
	scenarios{
		"are reported, with how to relocate the one that does not lead": {cluster: crowded("node-3"), pending: reported},
		"are reported even if no other node is free": {
			cluster: crowded(""),
			pending: []string{"AsSpecified: demo-0 | demo-1 | node-0 | Add nodes | kubectl quorate replace demo | demo-1", olderPods},
		},
		"ask for no nodes unless they were counted": {
			cluster: crowded("").With(func(c *state.Cluster) { c.NoSpare = false }),
			pending: []string{"AsSpecified: demo-0 | demo-1 | node-0 | If another node has room", olderPods},
		},
		"are not reported while a majority is elsewhere": {
			cluster: statetest.Formed(5).Member(1, onNode("node-0")).With(func(c *state.Cluster) { c.Spare = "node-9" }),
		},
		"wait until all else is done": {
			cluster: crowded("node-3").Crash(2), blocked: []string{"StartingMember: demo-2"},
		},
	}.run(t)
}

func TestPlacement_VotersShareZone(t *testing.T) {
	zoned := func(total int, zones ...string) *statetest.Builder {
		return statetest.Formed(3).With(func(c *state.Cluster) {
			c.Zones, c.Nodes = total, map[string]state.Node{}
			for i, m := range c.Members {
				c.Nodes[m.Pod.Node] = state.Node{Ready: true, Zone: zones[i]}
			}
		})
	}
	scenarios{
		"are reported if there are three zones": {
			cluster: zoned(3, "a", "b", "b"), pending: []string{"AsSpecified: demo-1 | demo-2"},
		},
		"cannot be helped with two zones": {cluster: zoned(2, "a", "b", "b")},
		"one in each zone is fine":        {cluster: zoned(3, "a", "b", "c")},
		"nodes without a zone share none": {cluster: zoned(3, "", "", "a")},
	}.run(t)
}

func TestPlacement_MoveApart(t *testing.T) {
	// The operator asked for a node this long ago, and the placeholder is on the node, if that is not empty.
	asked := func(ago time.Duration, node string) *statetest.Builder {
		return statetest.Formed(3).Member(1, onNode("node-0")).With(nodes("node-0", "node-2", "node-3")).With(func(c *state.Cluster) {
			for i, m := range c.Members {
				m.Pod.DefaultSpread, m.Pod.Counted, m.Pod.Created = true, i != 1, c.Now.Add(-24*time.Hour)
			}
			c.Latch.Spread.Asks = state.Backoff{At: c.Now.Add(-ago), Count: 1, Target: "free-node"}
			c.Placeholders = []state.Placeholder{{Pod: "demo-1-placeholder", Member: "demo-1", Node: node, Created: c.Now.Add(-ago)}}
			c.Spare, c.NoSpare, c.SpareTakesRelocation, c.ExtraMemberDryRun = node, node == "", node != "", &state.DryRun{}
		})
	}
	withRules := func(rules ...corev1.TopologySpreadConstraint) *statetest.Builder {
		return asked(time.Minute, "").With(func(c *state.Cluster) {
			c.Object.Spec.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{TopologySpreadConstraints: rules}}
			for _, m := range c.Members {
				m.Pod.Applied = member.Applied(c.Object, statetest.Version)
			}
			c.Latch.Template = member.SpecTemplate(c)
		})
	}
	c := asked(0, "node-3").Build()
	move := steps.RecordSpread{Spread: state.Spread{
		Moves: state.Backoff{At: c.Now, Count: 1, Target: state.MoveTarget(c.Members[1], state.ByRelocation)},
	}}
	willMove, noRecord := []string{"AsSpecified: demo-1 | node-3 | will move"}, []steps.Step{steps.RecordSpread{}}
	const addNodes = "AsSpecified: Add nodes"
	scenarios{
		"waits until the placeholder is five minutes old": {cluster: asked(4*time.Minute, "node-3"), pending: willMove, absent: noRecord},
		"is then recorded": {cluster: asked(5*time.Minute, "node-3"), pending: willMove, ensures: []steps.Step{move}},
		"is left to the user if the dry run fails": {
			cluster: asked(5*time.Minute, "node-3").With(func(c *state.Cluster) { c.ExtraMemberDryRun.Refusal = "no" }),
			pending: []string{"AsSpecified: To move one"}, absent: noRecord,
		},
		"is left to the user while the new Pod could preempt a voter": {
			cluster: asked(5*time.Minute, "node-3").Member(2, func(m *state.Member) { m.Pod.PriorityClass, m.Pod.Priority = "low", -1 }),
			pending: []string{"AsSpecified: To move one"}, absent: noRecord,
		},
		"explains its pending Pod": {
			cluster: asked(5*time.Minute, "").With(func(c *state.Cluster) { c.Placeholders[0].Unschedulable = "no node" }),
			pending: []string{addNodes, "AsSpecified: demo-1-placeholder"}, absent: noRecord,
		},
		"names the opt-out": {
			cluster: withRules(corev1.TopologySpreadConstraint{TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.ScheduleAnyway}),
			pending: []string{addNodes, "AsSpecified: topologySpreadConstraints[0] replaces"},
		},
		"names a rule that selects no member": {
			cluster: withRules(corev1.TopologySpreadConstraint{
				TopologyKey: corev1.LabelTopologyZone, MaxSkew: 1, WhenUnsatisfiable: corev1.DoNotSchedule,
				LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "etcd"}},
			}),
			pending: []string{addNodes, "AsSpecified: topologySpreadConstraints[0] selects no member"},
		},
	}.run(t)
}

func TestPlacement_LapsedMoveIsForgotten(t *testing.T) {
	for name, row := range map[string]struct {
		cluster   *statetest.Builder
		age       time.Duration
		forgotten bool
	}{
		"after ten minutes":           {statetest.Formed(3), 10 * time.Minute, true},
		"under manual repair":         {statetest.Formed(3).Spec(manual), time.Hour, true},
		"not while it may begin":      {statetest.Formed(3), 9 * time.Minute, false},
		"not next to an extra member": {statetest.Formed(4).Replicas(3).Member(3, func(m *state.Member) { m.Volume.Surge = true }), time.Hour, false},
	} {
		c := row.cluster.Build()
		kept := state.Spread{Moves: state.Backoff{At: c.Now.Add(-row.age), Count: 2}}
		c.Latch.Spread = kept
		c.Latch.Spread.Moves.Target = state.MoveTarget(c.Members[1], state.ByRelocation)
		ensures := plan.Next(c).Ensures
		if slices.Contains(ensures, steps.Step(steps.RecordSpread{Spread: kept})) != row.forgotten {
			t.Errorf("%s: ensures %v, want only the backoff to remain: %t", name, ensures, row.forgotten)
		}
	}
}

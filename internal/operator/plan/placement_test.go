package plan_test

import (
	"testing"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

func TestPlacement_VotersShareNode(t *testing.T) {
	crowded := func(spare string) *statetest.Builder {
		return statetest.Formed(3).Member(1, onNode("node-0")).With(func(c *state.Cluster) { c.Spare = spare })
	}
	reported := []string{"AsSpecified: demo-0 | demo-1 | node-0 | node-3 | kubectl -n default annotate --overwrite etcdclusters.quorate.dev demo quorate.dev/replace-member=" + metadata.FormatID(statetest.Formed(3).ID(1))}
	scenarios{
		"are reported, with how to relocate the one that does not lead": {cluster: crowded("node-3"), pending: reported},
		"are reported even if no other node is free": {
			cluster: crowded(""),
			pending: []string{"AsSpecified: demo-0 | demo-1 | node-0 | Add nodes | kubectl quorate replace demo | demo-1"},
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

package state_test

import (
	"testing"

	"github.com/quorate/quorate/internal/cluster/state"
)

func TestOnlyHost_MustTakePods(t *testing.T) {
	for name, row := range map[string]struct {
		node state.Node
		want string
	}{
		"ready":          {state.Node{Ready: true}, "a"},
		"not ready":      {state.Node{}, ""},
		"cordoned":       {state.Node{Ready: true, Unschedulable: true}, ""},
		"tainted":        {state.Node{Ready: true, Repels: true}, ""},
		"out of service": {state.Node{Ready: true, OutOfService: true}, ""},
	} {
		c := &state.Cluster{Nodes: map[string]state.Node{"a": row.node}}
		if got := c.OnlyHost(state.Volume{PV: &state.PV{Hosts: []string{"a"}}}); got != row.want {
			t.Errorf("%s: room must be made on %q, want %q", name, got, row.want)
		}
	}
}

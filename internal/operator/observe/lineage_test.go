package observe

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

// A restore of Kubernetes objects can bring back PVCs from another bootstrap. This cluster's member list says nothing
// about them, so they are not started, retired or deleted.
func TestJoin_DataOfAnotherBootstrap(t *testing.T) {
	c := &state.Cluster{Object: &v1alpha1.EtcdCluster{}, Latch: &state.Latch{Generation: 2, Token: "mine-2", Formed: true}}
	assembleMembers(c, podsAndVolumes{volumes: []state.Volume{
		{Name: "restored", Generation: 1, Token: "theirs-1", Started: true},
		{Name: "retired theirs", Generation: 1, Token: "theirs-1", Retired: true},
		{Name: "of an earlier generation", Generation: 1, Token: "mine-1"},
	}}, etcdResponses{})
	if len(c.Leftovers.Foreign) != 1 || c.Leftovers.Foreign[0].Name != "restored" {
		t.Errorf("foreign %v, want the restored PVC", c.Leftovers.Foreign)
	}
	if problem := c.Leftovers.Foreign[0].Problem; !strings.Contains(problem, "remove its label") || strings.Contains(problem, "delete") {
		t.Errorf("the advice is %q, want it to keep the data", problem)
	}
	if len(c.Leftovers.Volumes) != 1 || c.Leftovers.Volumes[0].Name != "of an earlier generation" {
		t.Errorf("leftovers %v, want the PVC of the earlier generation of this lineage", c.Leftovers.Volumes)
	}
	if len(c.Members) != 0 {
		t.Errorf("members %v, want none", c.Members)
	}
}

func TestJoin_WithoutLatchEveryBootstrapCounts(t *testing.T) {
	c := &state.Cluster{Object: &v1alpha1.EtcdCluster{}}
	assembleMembers(c, podsAndVolumes{volumes: []state.Volume{
		{Name: "of a recovery that was given up", Generation: 3, Token: "theirs-3", MemberID: 0xa, Started: true},
		{Name: "of the cluster", Generation: 2, Token: "mine-2", MemberID: 0xb, Started: true},
		{Name: "of an earlier bootstrap, which failed", Generation: 1, Token: "mine-1", MemberID: 0xc},
		{Name: "of a recovery's lost cluster", Generation: 1, Token: "former-1", MemberID: 0xd, Retired: true},
	}}, etcdResponses{})
	var names []string
	for _, m := range c.Members {
		names = append(names, m.Volume.Name)
	}
	slices.Sort(names)
	if want := []string{"of a recovery that was given up", "of the cluster"}; !slices.Equal(names, want) {
		t.Errorf("members on the volumes %q, want %q for the user to choose from", names, want)
	}
}

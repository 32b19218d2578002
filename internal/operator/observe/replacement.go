package observe

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// readReplacementRoom finds out whether a new member could be scheduled, while a voter lacks its node. It cannot see
// other applications' Pods, so it may find room where there is none.
func (o *Observer) readReplacementRoom(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	if !c.Etcd.Listed || !slices.ContainsFunc(c.Voters(), func(m state.Member) bool {
		return m.Health == state.Unhealthy && m.NodeName() != "" && !c.Nodes[m.NodeName()].Ready
	}) {
		return nil
	}
	room, err := o.hasRoom(ctx, reader, c)
	if err == nil && !room && member.Unproven(c) {
		room, err = o.hasRoom(ctx, reader, member.AsProven(c))
	}
	c.NoRoom = !room
	if err != nil || room {
		return err
	}
	supply, err := o.readSupply(ctx, reader, c, c.NewVolumeClass())
	size := member.StorageSize(c.Object)
	c.NoSpareVolume = err != nil || (supply.Static && supply.CountFitting(size.Value()) == 0)
	if apierrors.IsForbidden(err) {
		return nil
	}
	return err
}

func (o *Observer) hasRoom(ctx context.Context, reader client.Reader, c *state.Cluster) (bool, error) {
	nodes, err := o.listNodes(ctx, reader, c)
	if err != nil {
		return false, err
	}
	open, err := filterEligibleNodes(ctx, reader, c, &state.Member{}, nodes)
	if err != nil {
		return false, err
	}
	var names []string
	for _, n := range filterBySpread(c, nodes, open) {
		if hasCapacity(n, member.Requests(c.Object)) {
			names = append(names, n.Name)
		}
	}
	local := func(m state.Member) bool {
		return m.Volume != nil && m.Volume.PV != nil && m.Volume.PV.Searched && !m.Volume.PV.Zonal
	}
	if len(names) == 0 || !slices.ContainsFunc(c.Members, local) {
		return len(names) > 0, nil
	}
	supply, err := o.readSupply(ctx, reader, c, c.NewVolumeClass())
	if apierrors.IsForbidden(err) { // the role of an earlier release has no StorageClasses
		return true, nil
	}
	size := member.StorageSize(c.Object)
	return !supply.Static || supply.CountFitting(size.Value(), names...) > 0, err
}

// filterBySpread returns the open nodes on which one more member would keep the required distance from the others.
func filterBySpread(c *state.Cluster, nodes, open []corev1.Node) []corev1.Node {
	placed := map[string]int32{}
	for _, m := range c.Voters() {
		if c.Nodes[m.NodeName()].Ready {
			placed[m.NodeName()]++
		}
	}
	return filterByRules(c, member.Separation(c.Object), nodes, open, placed)
}

// countedBy returns the nodes whose domains a constraint compares. By default, that includes nodes that are down.
func countedBy(c *state.Cluster, s corev1.TopologySpreadConstraint, nodes []corev1.Node) []corev1.Node {
	spec := member.PodTemplateSpec(c.Object)
	required := nodeaffinity.NewRequiredNodeAffinity(spec.NodeSelector, spec.Affinity)
	return slices.DeleteFunc(slices.Clone(nodes), func(n corev1.Node) bool {
		fits, _ := required.Match(&n)
		is := c.Nodes[n.Name]
		return (!fits && ptr.Deref(s.NodeAffinityPolicy, "") != corev1.NodeInclusionPolicyIgnore) ||
			((!is.Ready || is.Unschedulable || is.Repels) &&
				ptr.Deref(s.NodeTaintsPolicy, "") == corev1.NodeInclusionPolicyHonor)
	})
}

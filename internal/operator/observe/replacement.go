package observe

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/scheduling"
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
	placed := scheduling.Placement{}
	for _, m := range c.Voters() {
		if c.Nodes[m.NodeName()].Ready {
			placed[m.NodeName()]++
		}
	}
	names := nodes.Hosts(scheduling.ForMember(c.Object), placed)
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

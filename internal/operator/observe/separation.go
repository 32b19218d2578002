package observe

import (
	"context"
	"reflect"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/scheduling"
	"github.com/quorate/quorate/internal/cluster/state"
)

// findColocated finds the voters that could not restart with an unproven template, because it has new rules to keep
// members apart.
func (o *Observer) findColocated(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	rules := member.Separation(c.Object)
	if len(rules) == 0 || !member.Unproven(c) || reflect.DeepEqual(rules, member.Separation(member.AsProven(c).Object)) {
		return nil
	}
	nodes, err := o.listNodes(ctx, reader, c)
	if err != nil {
		return err
	}
	var voters []scheduling.Voter
	var disks []*state.PV
	for _, m := range c.Voters() {
		if m.Volume == nil || m.Volume.PV == nil {
			continue
		}
		request, err := requestOf(ctx, reader, c, m)
		if err != nil {
			return err
		}
		voters, disks = append(voters, scheduling.Voter{Node: m.NodeName(), Request: request}), append(disks, m.Volume.PV)
	}
	for i, move := range nodes.Rollout(voters) {
		disks[i].Colocated, disks[i].NewNodeHelps = move.Blocked, move.ZoneAllows && disks[i].Zonal
	}
	return nil
}

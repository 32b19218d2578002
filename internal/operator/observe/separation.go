package observe

import (
	"context"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/scheduling"
	"github.com/quorate/quorate/internal/cluster/state"
)

// findVotersViolatingNewSpread finds the voters that could not restart with a changed spec, because it has new rules to
// keep members apart.
func (o *Observer) findVotersViolatingNewSpread(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	if !member.HasUnprovenSeparation(c) {
		return nil
	}
	nodes, err := o.listNodes(ctx, reader, c)
	if err != nil {
		return err
	}
	var voters []scheduling.Voter
	members := votersWithPV(c)
	for _, m := range members {
		request, err := schedulingRequestOf(ctx, reader, c, m)
		if err != nil {
			return err
		}
		voters = append(voters, scheduling.Voter{Node: m.NodeName(), Request: request, Zonal: m.Volume.PV.Zonal})
	}
	for i, move := range nodes.PredictRolloutMoves(voters) {
		// An autoscaler may have added a node for the member's placeholder Pod, but other Pods may have filled that node.
		if p := c.PlaceholderOf(members[i].Name); move != nil && !move.Blocked && p != nil && !c.PlaceholderReservesNode(p) {
			move.Blocked, move.NewNodeHelps, move.AwaitsProof = true, true, true
		}
		members[i].Volume.PV.Move = move
	}
	return nil
}

// findVotersViolatingMaxSkew finds the voters that could not restart where a scale-down has left them. A scale-down
// removes unhealthy voters first, so all voters of a zone may be gone, and the scheduler checks a spread constraint
// again for each new Pod.
func (o *Observer) findVotersViolatingMaxSkew(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	mustMoveBack := func(m state.Member) bool { return m.ScaledDown() && m.Slot >= c.Replicas() }
	if !slices.ContainsFunc(c.Members, mustMoveBack) || len(member.Separation(c.Object)) == 0 ||
		member.HasUnprovenSeparation(c) {
		return nil
	}
	nodes, err := o.listNodes(ctx, reader, c)
	if err != nil {
		return err
	}
	placed := scheduling.Placement{}
	for _, m := range c.Voters() {
		placed[m.NodeName()]++
	}
	for _, m := range votersWithPV(c) {
		request, err := schedulingRequestOf(ctx, reader, c, m)
		if err != nil {
			return err
		}
		placed[m.NodeName()]--
		m.Volume.PV.Skewed = nodes.BlockedOnlyBySpreadRules(request, placed)
		placed[m.NodeName()]++
	}
	return nil
}

func votersWithPV(c *state.Cluster) []state.Member {
	return slices.DeleteFunc(c.Voters(), func(m state.Member) bool { return m.Volume == nil || m.Volume.PV == nil })
}

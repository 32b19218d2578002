package observe

import (
	"context"
	"slices"
	"sync"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/scheduling"
	"github.com/quorate/quorate/internal/cluster/state"
)

// findSpareNode looks for a node that could run a member and has none. It does so only while one node holds a majority
// of the voters.
func (o *Observer) findSpareNode(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	if c.NodeWithVoterMajority() == "" || member.OwnAntiAffinity(c.Object) {
		return nil // with the user's own anti-affinity, a new member might not be scheduled on the spare node
	}
	nodes, err := o.listNodes(ctx, reader, c)
	if err != nil {
		return err
	}
	request, taken := scheduling.RequestForNewMember(c.Object), namesOfUsedNodes(c)
	request.Separation = nil
	free := slices.DeleteFunc(nodes.Hosts(request, nil), func(name string) bool { return slices.Contains(taken, name) })
	if len(free) == 0 {
		return nil
	}
	c.Spare = free[0]
	return findVotersMovableToSpareNode(ctx, reader, c, nodes)
}

// findVotersMovableToSpareNode finds the voters on the node that holds a majority that could restart on the spare node
// with their volumes.
func findVotersMovableToSpareNode(
	ctx context.Context, reader client.Reader, c *state.Cluster, nodes scheduling.Nodes,
) error {
	for _, m := range c.Voters() {
		if m.Volume == nil || m.NodeName() != c.NodeWithVoterMajority() {
			continue
		}
		request, err := schedulingRequestOf(ctx, reader, c, m)
		if err != nil {
			return err
		}
		request.Separation = nil
		if slices.Contains(nodes.Hosts(request, nil), c.Spare) {
			c.Movable = append(c.Movable, m.Name)
		}
	}
	return nil
}

// zoneCountTTL is how long the number of zones is remembered. Where all nodes are in one zone, every check of every
// cluster needs it.
const zoneCountTTL = time.Minute

// zoneCount is the number of zones that the nodes had at a time.
type zoneCount struct {
	mu    sync.Mutex
	at    time.Time
	zones int
}

// countZones counts the zones of the nodes while one zone holds a majority of the voters.
func (o *Observer) countZones(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	if c.MajorityZone() == "" {
		return nil
	}
	o.zones.mu.Lock()
	defer o.zones.mu.Unlock()
	if c.Now.Sub(o.zones.at) >= zoneCountTTL {
		all := state.Cluster{Object: c.Object, Placement: state.Placement{Nodes: map[string]state.Node{}}}
		if _, err := o.listNodes(ctx, reader, &all); err != nil {
			return err
		}
		zones := map[string]bool{}
		for _, n := range all.Nodes {
			zones[n.Zone] = true
		}
		delete(zones, "")
		o.zones.at, o.zones.zones = c.Now, len(zones)
	}
	c.Zones = o.zones.zones
	return nil
}

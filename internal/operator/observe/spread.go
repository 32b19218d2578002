package observe

import (
	"context"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
)

// readSpare looks for a node that could run a member and has none. It does so only while a single node runs so many
// voters that its loss alone would cost the majority.
func (o *Observer) readSpare(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	if c.Crowded() == "" || resources.OwnAntiAffinity(c.Object) {
		return nil // the scheduler would not keep a new member from the others, or not as we do
	}
	nodes, err := o.listNodes(ctx, reader, c)
	if err != nil {
		return err
	}
	// A new member has no volume yet that would tie it to a node.
	admitted, err := admitting(ctx, reader, c, &state.Member{}, nodes)
	if err != nil {
		return err
	}
	taken := nodesOf(c)
	for _, n := range admitted {
		if !slices.Contains(taken, n.Name) && has(n, resources.Requests(c.Object)) && (c.Spare == "" || n.Name < c.Spare) {
			c.Spare = n.Name
		}
	}
	return nil
}

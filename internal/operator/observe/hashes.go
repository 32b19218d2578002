package observe

import (
	"context"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/hashing"
)

// Hashes returns the cluster's scheduler of data comparisons, through which the results of the step HashData reach
// later observations.
func (o *Observer) Hashes(c *state.Cluster) *hashing.Scheduler { return &o.memoryOf(c).hashes }

func (o *Observer) recallHashes(ctx context.Context, c *state.Cluster) {
	o.Hashes(c).Update(c, hashing.Readings{
		Operation: func(key string) etcd.Operation { return o.Operations.Of(clusterKey(c), key) },
		Compacted: func(m state.Member, revision int64) bool {
			client, err := o.Etcd.Client(Target(c.Object, *m.Pod))
			if err != nil {
				return false
			}
			compacted, err := client.Compacted(ctx, revision)
			return err == nil && compacted
		},
	})
}

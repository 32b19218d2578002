package observe

import (
	"context"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/hashing"
)

// Hashes returns the scheduler that compares hashes of the members' data to detect corruption. The step HashData stores
// its results there, and later observations read them.
func (o *Observer) Hashes(c *state.Cluster) *hashing.Scheduler { return &o.memoryOf(c).hashes }

func (o *Observer) addDataHashResults(ctx context.Context, c *state.Cluster) {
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

package observe

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// comparisonKey names the background operation, of which a cluster has one at a time.
const comparisonKey = "compare data"

// dataHashes has the hashes of these containers at one revision, in the same order.
type dataHashes struct {
	containers []string
	hashes     []state.Hash
}

var errCompactedMeanwhile = errors.New("the history was compacted during the comparison")

// readComparison sets the hashes of the members that Cluster.ToCompare returns, for all of them or for none. They are
// computed in the background, which wakes the reconciler when it is done.
func (o *Observer) readComparison(c *state.Cluster) {
	cluster, members := clusterKey(c), c.ToCompare()
	if len(members) == 0 {
		o.compared.Forget(cluster)
		return
	}
	var containers []string
	for _, m := range members {
		containers = append(containers, m.Pod.ContainerID)
	}
	if !slices.Equal(o.compared.Of(cluster).containers, containers) {
		o.beginComparison(c, members, containers)
	}
	if known := o.compared.Of(cluster); slices.Equal(known.containers, containers) {
		for i, m := range members {
			c.MemberByID(m.ID).Hash = new(known.hashes[i])
		}
	}
}

func (o *Observer) beginComparison(c *state.Cluster, members []state.Member, containers []string) {
	cluster := clusterKey(c)
	last := o.Operations.Of(cluster, comparisonKey)
	if last.Err != nil {
		c.Etcd.ComparisonErr = last.Err.Error()
	}
	if last.Running || last.Err != nil && o.Now().Sub(last.Ended) < comparisonRetry(c) {
		return
	}
	revision := int64(math.MaxInt64)
	var clients []etcd.Client
	for _, m := range members {
		client, err := o.Etcd.Client(Target(c.Object, *m.Pod))
		if err != nil {
			return // the planner asks for another reconcile
		}
		clients, revision = append(clients, client), min(revision, m.Probe.Revision)
	}
	o.compared.Keep(cluster, dataHashes{})
	o.Operations.Start(cluster, comparisonKey, func(ctx context.Context) error {
		hashes, err := hashInTurn(ctx, clients, revision)
		if err == nil {
			o.compared.Change(cluster, func(dataHashes) dataHashes { return dataHashes{containers, hashes} })
		}
		return err
	})
}

// comparisonRetry grows with the time since the latest start, because each attempt pauses writes.
func comparisonRetry(c *state.Cluster) time.Duration {
	retry := time.Hour
	for _, m := range c.Uncompared() {
		retry = min(retry, m.Pod.RunningFor/2)
	}
	return max(retry, hashRetry)
}

// hashInTurn hashes one member at a time, because a member applies no writes while it hashes.
func hashInTurn(ctx context.Context, clients []etcd.Client, revision int64) ([]state.Hash, error) {
	var hashes []state.Hash
	for _, client := range clients {
		h, err := client.HashKV(ctx, revision)
		if err != nil {
			return nil, fmt.Errorf("hash the data: %w", err)
		}
		if len(hashes) > 0 && h.Compacted != hashes[0].Compacted {
			return nil, errCompactedMeanwhile
		}
		hashes = append(hashes, state.Hash{Value: h.Value, Revision: h.Revision, Compacted: h.Compacted})
	}
	return hashes, nil
}

package traffic

import (
	"context"
	"errors"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/robustness/client"

	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/chaos/history"
)

// RecallTimeout allows each member to hash a database of several GiB.
const RecallTimeout = 2 * time.Minute

// Recall asks members for all that happened since the clients began. It fails if a late write arrives meanwhile.
func (t *Traffic) Recall(ctx context.Context, members []history.Member) ([]history.Memory, error) {
	ctx, cancel := context.WithTimeout(ctx, RecallTimeout)
	defer cancel()
	pool := t.cluster.NewPool()
	defer pool.Close()
	var memories []history.Memory
	for _, m := range members {
		memory, err := t.recall(ctx, pool, m.Name)
		if err != nil {
			return nil, fmt.Errorf("ask %s what it remembers: %w", m.Name, err)
		}
		memories = append(memories, memory)
	}
	if len(members) == 0 {
		return nil, errors.New("no member serves")
	}
	again, err := t.recall(ctx, pool, members[0].Name)
	if err != nil || len(again.Events) != len(memories[0].Events) {
		return nil, errors.Join(errors.New("the cluster has not come to rest"), err)
	}
	return memories, nil
}

func (t *Traffic) recall(ctx context.Context, pool *cluster.Pool, member string) (history.Memory, error) {
	memory := history.Memory{Member: member}
	etcd, err := pool.Client(member)
	if err != nil {
		return memory, err
	}
	now, err := etcd.Get(ctx, Prefix)
	if err != nil || now.Header.Revision <= t.Start.Revision {
		return memory, err
	}
	hash, err := cluster.Maintenance(etcd).HashKV(ctx, "", now.Header.Revision)
	if err != nil {
		return memory, err
	}
	memory.Hash = hash.Hash
	for answer := range etcd.Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(t.Start.Revision+1)) {
		if answer.Err() != nil {
			return memory, answer.Err()
		}
		for _, event := range client.ToWatchResponse(answer, t.cluster.Epoch).Events {
			memory.Events = append(memory.Events, event.PersistedEvent)
		}
		if n := len(memory.Events); n > 0 && memory.Events[n-1].Revision >= now.Header.Revision {
			return memory, nil
		}
	}
	return memory, fmt.Errorf("its watch ended before revision %d", now.Header.Revision)
}

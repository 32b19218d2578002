package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/plugin/undo"
	"github.com/quorate/quorate/test/bench/gate"
)

const (
	// maxTxnOps is etcd's default limit, and so the largest plain batch.
	maxTxnOps  = 128
	smallValue = 256
)

// undoKeys compares the undo of a mass deletion, from reading to the last write, with only writing the same keys.
func undoKeys(ctx context.Context, b *bench) ([]line, error) {
	w, err := b.world(ctx)
	if err != nil {
		return nil, err
	}
	defer w.close()
	var plain, undone []time.Duration
	for round := range b.rounds {
		prefix, began := fmt.Sprintf("/round-%d/", round), time.Now()
		if err := w.putBatches(ctx, prefix, b.keys, maxTxnOps, smallValue); err != nil {
			return nil, err
		}
		plain = append(plain, time.Since(began))
		deletion, err := w.client.Delete(ctx, prefix, clientv3.WithPrefix())
		if err != nil {
			return nil, fmt.Errorf("delete the keys: %w", err)
		}
		began = time.Now()
		if err := bringBack(ctx, undo.New(w.client), prefix, deletion.Header.Revision); err != nil {
			return nil, err
		}
		undone = append(undone, time.Since(began))
		if err := w.hasKeys(ctx, prefix, deletion.Deleted); err != nil {
			return nil, err
		}
	}
	ours, baseline := percentile(undone, 50).Seconds(), percentile(plain, 50).Seconds()
	b.gate.Compare(gate.Figure{
		Name: fmt.Sprintf("undo of %d keys, s", b.keys), Value: ours, Baseline: baseline, Goal: 1.5,
		Noise: baseline / 2, // of the disk's syncs
	})
	return []line{{
		fmt.Sprintf("undo of a deletion of %d keys", b.keys), fmt.Sprintf("%.1f s, %.1f times as long", ours, ours/baseline),
		fmt.Sprintf("%.1f s: transactions of %d puts, one at a time", baseline, maxTxnOps),
	}}, nil
}

// putBatches writes keys with values of a size in plain transactions.
func (w *world) putBatches(ctx context.Context, prefix string, keys, together, size int) error {
	value := strings.Repeat("v", size)
	for first := 0; first < keys; first += together {
		var puts []clientv3.Op
		for i := first; i < min(keys, first+together); i++ {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("%s%010d", prefix, i), value))
		}
		if _, err := w.client.Txn(ctx).Then(puts...).Commit(); err != nil {
			return fmt.Errorf("write the keys: %w", err)
		}
	}
	return nil
}

// bringBack reverts the revision.
func bringBack(ctx context.Context, c *undo.Cluster, prefix string, revision int64) error {
	plan, err := c.Plan(ctx, undo.Request{
		Keys: query.Range{Prefix: []byte(prefix)}, Revert: undo.Revisions{{First: revision, Last: revision}},
	})
	if err != nil {
		return err
	}
	defer plan.Close()
	if err := plan.Print(ctx, io.Discard); err != nil {
		return err
	}
	_, err = c.Apply(ctx, plan)
	return err
}

func (w *world) hasKeys(ctx context.Context, prefix string, want int64) error {
	r, err := w.client.Get(ctx, prefix, clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err == nil && r.Count != want {
		err = fmt.Errorf("the undo brought back %d of %d keys", r.Count, want)
	}
	return err
}

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/test/bench/gate"
)

// undoRead compares reading a prefix from an archive with restoring the archive. The prefix is the worst case: it has
// all of the full copy.
func undoRead(ctx context.Context, b *bench) ([]line, error) {
	w, err := b.world(ctx, "--unsafe-no-fsync")
	if err != nil {
		return nil, err
	}
	defer w.close()
	q, keys, err := w.archiveData(ctx)
	if err != nil {
		return nil, err
	}
	var restores, reads []time.Duration
	for range b.rounds {
		took, err := w.beginFromStore()
		if err != nil {
			return nil, err
		}
		began := time.Now()
		if err := w.readState(ctx, q, keys); err != nil {
			return nil, err
		}
		restores, reads = append(restores, took), append(reads, time.Since(began))
	}
	size := fmt.Sprintf("%.1f GiB", float64(b.data)/(1<<30))
	ours, baseline := percentile(reads, 50).Seconds(), percentile(restores, 50).Seconds()
	b.gate.Compare(gate.Figure{
		Name: fmt.Sprintf("read of a prefix of %s from the archive, s", size), Value: ours, Baseline: baseline, Goal: 1,
		Noise: baseline, // as for a restore
	})
	return []line{{
		fmt.Sprintf("reading a prefix of %s from the archive", size),
		fmt.Sprintf("%.1f s, %.1f times as long", ours, ours/baseline), fmt.Sprintf("%.1f s: a restore", baseline),
	}}, nil
}

// archiveData archives a full copy and a short log. It returns the request for their keys, and how many there are.
func (w *world) archiveData(ctx context.Context) (q query.Request, keys int64, err error) {
	if err := w.fill(ctx); err != nil {
		return q, 0, err
	}
	archiver, err := w.archiver(ctx)
	if err != nil {
		return q, 0, err
	}
	defer archiver.Kill()
	if err := w.putBatches(ctx, "data/", hot, maxTxnOps, smallValue); err != nil {
		return q, 0, err
	}
	now, err := w.client.Get(ctx, "data/", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		return q, 0, err
	}
	q = query.Request{
		Kind: query.KindState, Cluster: now.Header.ClusterId, Revision: now.Header.Revision,
		Keys: query.Range{Prefix: []byte("data/")},
	}
	// A segment's name has its last revision.
	return q, now.Count, w.stored(ctx, fmt.Sprintf("%016d-", q.Revision), archiver)
}

// readState runs quorate-archive, and decodes its answer as the plugin does.
func (w *world) readState(ctx context.Context, q query.Request, want int64) error {
	request, err := json.Marshal(q)
	if err != nil {
		return err
	}
	read := exec.CommandContext(ctx, w.programs.archive, "read", storeArgument, "--folder="+folder, "--work="+w.dir,
		"--query="+string(request))
	read.Env, read.Stderr = append(os.Environ(), credentials()...), os.Stderr
	answer, err := read.StdoutPipe()
	if err == nil {
		err = read.Start()
	}
	if err != nil {
		return err
	}
	keys := int64(0)
	err = query.Read(answer, func(m query.Message) error {
		if m.Key != nil {
			keys++
		}
		return nil
	})
	if err = errors.Join(err, answer.Close(), read.Wait()); err == nil && keys != want {
		err = fmt.Errorf("the archive sent %d of %d keys", keys, want)
	}
	return err
}

package main

import (
	"context"
	"fmt"
	"io/fs"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	noticeTime = time.Minute
	// between two requests of a client.
	between = 10 * time.Millisecond
)

// restored is what clients notice of an archive when the cluster was restored before: etcd knows no hash of its data
// then, and has compacted nothing since.
func restored(ctx context.Context, b *bench) ([]line, error) {
	w, err := b.world(ctx, "--unsafe-no-fsync")
	if err != nil {
		return nil, err
	}
	defer w.close()
	if err := w.fill(ctx); err != nil {
		return nil, err
	}
	if err := w.restoreInPlace(ctx); err != nil {
		return nil, err
	}
	plainWrites, plainReads, err := w.withWatch(ctx)
	if err != nil {
		return nil, err
	}
	archiver, err := w.archiver(ctx) // its full copy is in the store then
	if err != nil {
		return nil, err
	}
	if err := w.settle(ctx); err != nil {
		return nil, err
	}
	writes, reads := w.pauses(ctx)
	if err := archiver.end(); err != nil {
		return nil, err
	}
	what := fmt.Sprintf("longest pause of %%s in %s, %.1f GiB restored", noticeTime, float64(b.data)/(1<<30))
	return []line{
		{fmt.Sprintf(what, "writes"), milliseconds(writes), milliseconds(plainWrites) + " with a plain watch"},
		{fmt.Sprintf(what, "reads"), milliseconds(reads), milliseconds(plainReads) + " with a plain watch"},
	}, nil
}

// settle waits until the archiver has removed its own copy, and the disk has written what it was given.
func (w *world) settle(ctx context.Context) error {
	for ctx.Err() == nil {
		left := int64(0)
		err := filepath.WalkDir(filepath.Join(w.dir, "work"), func(_ string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() {
				if info, gone := entry.Info(); gone == nil {
					left += info.Size()
				}
			}
			return nil // it was removed just now
		})
		if err != nil {
			return fmt.Errorf("look at the archiver's directory: %w", err)
		}
		if left < 1<<20 {
			syscall.Sync()
			return nil
		}
		time.Sleep(poll)
	}
	return ctx.Err()
}

func milliseconds(d time.Duration) string { return d.Round(time.Millisecond).String() }

// restoreInPlace puts a cluster with the same data in place of the one that runs, as the operator restores.
func (w *world) restoreInPlace(ctx context.Context) error {
	snapshot, dir := filepath.Join(w.dir, "snapshot.db"), filepath.Join(w.dir, "restored")
	if err := w.save(snapshot); err != nil {
		return err
	}
	_ = w.client.Close() // its server ends
	w.etcd.Kill()
	peer := "http://" + peerAddress
	p, err := start(filepath.Join(w.programs.etcd, "etcdutl"), nil, "snapshot", "restore", snapshot, "--data-dir="+dir,
		"--name=m", "--initial-cluster=m="+peer, "--initial-advertise-peer-urls="+peer, "--bump-revision=1000000000",
		"--mark-compacted")
	if err != nil {
		return err
	}
	if err := p.Wait(); err != nil {
		return err
	}
	return w.serve(ctx, dir)
}

// withWatch is what clients notice when somebody watches all keys, as an archive does.
func (w *world) withWatch(ctx context.Context) (writes, reads time.Duration, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	events := 0
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for r := range w.client.Watch(ctx, "\x00", clientv3.WithFromKey()) {
			events += len(r.Events)
		}
	}()
	writes, reads = w.pauses(ctx)
	cancel()
	<-ended
	if events == 0 {
		return 0, 0, fmt.Errorf("the watch has seen nothing of what was written in %s", noticeTime)
	}
	return writes, reads, nil
}

// pauses are the longest times that a client waited for a write and for a read.
func (w *world) pauses(ctx context.Context) (writes, reads time.Duration) {
	var group sync.WaitGroup
	group.Go(func() {
		writes = longest(ctx, func(i int) error {
			_, err := w.client.Put(ctx, fmt.Sprintf("key/%04d", i%2000), object(i))
			return err
		})
	})
	group.Go(func() {
		reads = longest(ctx, func(i int) error {
			_, err := w.client.Get(ctx, fmt.Sprintf("data/%010d", i))
			return err
		})
	})
	group.Wait()
	return writes, reads
}

// longest repeats a request for a while. One that fails is asked for again, and the client waits on.
func longest(ctx context.Context, request func(i int) error) (most time.Duration) {
	end, began := time.Now().Add(noticeTime), time.Now()
	for i := 0; ctx.Err() == nil && began.Before(end); i++ {
		if request(i) == nil {
			most = max(most, time.Since(began))
			time.Sleep(between)
			began = time.Now()
		}
	}
	return most
}

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/bench/gate"
)

const (
	valueBytes = 4 << 10
	batch      = 64
	hot        = 20_000 // keys that are written again and again
	// compactEvery so many changes, as a kube-apiserver does every five minutes.
	compactEvery = 50_000
)

// restore compares the way of an archive with that of a snapshot of the same data.
func restore(ctx context.Context, b *bench) ([]line, error) {
	w, err := b.world(ctx, "--unsafe-no-fsync")
	if err != nil {
		return nil, err
	}
	defer w.close()
	if err := w.fill(ctx); err != nil {
		return nil, err
	}
	archiver, err := w.archiver(ctx)
	if err != nil {
		return nil, err
	}
	if err := w.change(ctx); err != nil {
		return nil, err
	}
	if err := archiver.end(); err != nil {
		return nil, err
	}
	fulls, err := w.objects(".db.zst")
	if err != nil {
		return nil, err
	}
	snapshot := filepath.Join(w.dir, "by-hand.db")
	if err := w.save(snapshot); err != nil {
		return nil, err
	}
	var byHand, archived []time.Duration
	for range b.rounds {
		took, err := w.begin(snapshot)
		if err != nil {
			return nil, err
		}
		byHand = append(byHand, took)
		if took, err = w.beginFromStore(); err != nil {
			return nil, err
		}
		archived = append(archived, took)
	}
	size := fmt.Sprintf("%.1f GiB", float64(b.data)/(1<<30))
	etcdutl, ours := percentile(byHand, 50), percentile(archived, 50)
	// Either side may have to wait until the disk has written what the other left in the page cache.
	b.gate.Compare(gate.Figure{
		Name:  fmt.Sprintf("restore of %s and %d changes, s", size, b.changes),
		Value: ours.Seconds(), Baseline: etcdutl.Seconds(), Noise: etcdutl.Seconds(),
	})
	return []line{
		{fmt.Sprintf("from the store to a data directory of %s with %d changes", size, b.changes),
			fmt.Sprintf("%.1f s, %.1f times as long", ours.Seconds(), ours.Seconds()/etcdutl.Seconds()),
			fmt.Sprintf("%.1f s: etcdutl, with a snapshot at hand", etcdutl.Seconds())},
		{"memory of the archiver with " + size, megabytes(<-archiver.memory),
			fmt.Sprintf("%d full copies taken", len(fulls))},
		{"memory of the restore with " + size, megabytes(w.restoreMemory), ""},
	}, nil
}

func megabytes(n int64) string { return fmt.Sprintf("%d MiB", n>>20) }

// fill writes as much data as is wanted.
func (w *world) fill(ctx context.Context) error {
	random := rand.NewChaCha8([32]byte{})
	value := make([]byte, valueBytes)
	for i := int64(0); i < w.data/valueBytes; i += batch {
		var puts []clientv3.Op
		for j := range int64(batch) {
			_, _ = random.Read(value[:valueBytes/2]) // half of it can be compressed
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("data/%010d", i+j), string(value)))
		}
		if _, err := w.client.Txn(ctx).Then(puts...).Commit(); err != nil {
			return fmt.Errorf("fill the database: %w", err)
		}
	}
	return nil
}

// change writes the revisions of the log.
func (w *world) change(ctx context.Context) error {
	for begin := 0; begin < w.changes; begin += compactEvery {
		count := min(compactEvery, w.changes-begin)
		_, acknowledged, err := w.write(ctx, count, w.rate, 2*workers, func(i int) (string, string) {
			return fmt.Sprintf("hot/%05d", (begin+i)%hot), object(begin + i)
		})
		if err != nil {
			return err
		}
		newest := int64(0)
		for revision := range acknowledged {
			newest = max(newest, revision)
		}
		// What the archive does not have yet must not be compacted.
		time.Sleep(time.Second)
		if _, err := w.client.Compact(ctx, newest-compactEvery/2); err != nil && begin > 0 {
			return fmt.Errorf("compact: %w", err)
		}
	}
	return nil
}

// save writes a snapshot as etcdctl does.
func (w *world) save(path string) error {
	p, err := start(filepath.Join(w.programs.etcd, "etcdctl"), nil, "--endpoints=http://"+etcdAddress, "snapshot", "save",
		path)
	if err != nil {
		return err
	}
	return p.Wait()
}

// begin makes the data directory of a new cluster from a snapshot, and tells how long that took.
func (w *world) begin(snapshot string) (time.Duration, error) {
	dir := filepath.Join(w.dir, "begun")
	began := time.Now()
	p, err := start(filepath.Join(w.programs.etcd, "etcdutl"), nil, "snapshot", "restore", snapshot, "--data-dir="+dir)
	if err != nil {
		return 0, err
	}
	if err := p.Wait(); err != nil {
		return 0, err
	}
	took := time.Since(began)
	if err := os.RemoveAll(dir); err != nil {
		return 0, fmt.Errorf("remove the data directory: %w", err)
	}
	return took, nil
}

// beginFromStore makes the data directory of a new cluster from the archive, as the operator does.
func (w *world) beginFromStore() (time.Duration, error) {
	dir := filepath.Join(w.dir, "from-store")
	began := time.Now()
	p, err := start(w.programs.archive, append(credentials(), "PATH="+w.programs.etcd), "restore-member", storeArgument,
		"--folder="+folder, "--work="+filepath.Join(dir, "work"), "--target="+filepath.Join(dir, "data"), "--new-name=m",
		"--new-peer-url=http://"+peerAddress, "--new-token=restored")
	if err != nil {
		return 0, err
	}
	if err := p.Wait(); err != nil {
		return 0, err
	}
	took := time.Since(began)
	w.restoreMemory = max(w.restoreMemory, <-p.memory)
	if err := os.RemoveAll(dir); err != nil {
		return 0, fmt.Errorf("remove the data directory: %w", err)
	}
	return took, nil
}

package main

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
)

const (
	smallPrefix = "/shop/sessions/customer/"
	// mostGrowth is how many times the CPU a restore may take for ten times as much. A quadratic one takes 50 to 100.
	mostGrowth = 15
)

// smallKeys measures a restore with many small keys in the log.
func smallKeys(ctx context.Context, b *bench) ([]line, error) {
	return b.growth(ctx, "small keys in the log", 10*b.keys, func(w *world, keys int) error {
		return w.whileArchived(ctx, func() error { return w.putBatches(ctx, smallPrefix, keys, maxTxnOps, 1) })
	})
}

// manyLeases measures a restore of a full copy whose keys have a lease each.
func manyLeases(ctx context.Context, b *bench) ([]line, error) {
	return b.growth(ctx, "leases", 5*b.keys, func(w *world, leases int) error {
		var group errgroup.Group
		group.SetLimit(maxTxnOps)
		for first := 0; first < leases; first += maxTxnOps {
			group.Go(func() error { return w.putLeased(ctx, first, min(leases, first+maxTxnOps)) })
		}
		if err := group.Wait(); err != nil {
			return fmt.Errorf("write keys with leases: %w", err)
		}
		return w.whileArchived(ctx, func() error { return nil })
	})
}

func (w *world) putLeased(ctx context.Context, first, end int) error {
	var puts []clientv3.Op
	for i := first; i < end; i++ {
		lease, err := w.client.Grant(ctx, int64(day.Seconds()))
		if err != nil {
			return err
		}
		puts = append(puts, clientv3.OpPut(fmt.Sprint(smallPrefix, i), "", clientv3.WithLease(lease.ID)))
	}
	_, err := w.client.Txn(ctx).Then(puts...).Commit()
	return err
}

// growth compares the CPU time of a restore with that for a tenth of the data.
func (b *bench) growth(ctx context.Context, what string, count int, fill func(*world, int) error) ([]line, error) {
	few, errFew := b.restoreCPU(ctx, count/10, fill)
	many, errMany := b.restoreCPU(ctx, count, fill)
	if err := errors.Join(errFew, errMany); err != nil {
		return nil, err
	}
	what = fmt.Sprintf("CPU of a restore of %d %s", count, what)
	b.gate.LimitTime(what+", ratio to a tenth of the input", many/few, mostGrowth)
	return []line{{what, fmt.Sprintf("%.2f s, %.1f times as much", many, many/few), fmt.Sprintf("%.2f s: a tenth", few)}},
		nil
}

func (b *bench) restoreCPU(ctx context.Context, count int, fill func(*world, int) error) (seconds float64, err error) {
	w, err := b.world(ctx, "--unsafe-no-fsync")
	if err != nil {
		return 0, err
	}
	defer w.close()
	if err := fill(w, count); err != nil {
		return 0, err
	}
	before := childrenCPU()
	_, err = w.beginFromStore()
	return (childrenCPU() - before).Seconds(), err
}

// childrenCPU is the CPU time of the child processes that have exited.
func childrenCPU() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_CHILDREN, &usage) // the arguments are valid
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// whileArchived runs an archiver until it has stored some writes, and one more.
func (w *world) whileArchived(ctx context.Context, write func() error) error {
	archiver, err := w.archiver(ctx)
	if err != nil {
		return err
	}
	defer archiver.Kill()
	if err := write(); err != nil {
		return err
	}
	r, err := w.client.Put(ctx, "marker", "")
	if err != nil {
		return fmt.Errorf("write: %w", err)
	}
	for end := time.Now().Add(5 * time.Minute); time.Now().Before(end); time.Sleep(poll) {
		if stored, _, err := w.progress(); err != nil || stored >= r.Header.Revision {
			return err
		}
	}
	return fmt.Errorf("revision %d is not stored\n%s", r.Header.Revision, archiver.Log())
}

// massDeletion measures how long one deletion of many keys keeps the next write from the store.
func massDeletion(ctx context.Context, b *bench) ([]line, error) {
	w, err := b.world(ctx, "--unsafe-no-fsync")
	if err != nil {
		return nil, err
	}
	defer w.close()
	if err := w.putBatches(ctx, smallPrefix, 10*b.keys, maxTxnOps, 1); err != nil {
		return nil, err
	}
	var deleted time.Time
	err = w.whileArchived(ctx, func() error {
		_, err := w.client.Delete(ctx, smallPrefix, clientv3.WithPrefix())
		deleted = time.Now()
		return err
	})
	if err != nil {
		return nil, err
	}
	what, took := fmt.Sprintf("next write stored after a deletion of %d keys", 10*b.keys), time.Since(deleted).Seconds()
	b.gate.LimitTime(what+", s", took, time.Minute.Seconds())
	return []line{{what, fmt.Sprintf("%.1f s", took), "an interval of " + b.interval.String()}}, nil
}

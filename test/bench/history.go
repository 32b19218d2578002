package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Sizes of the database. A new cluster is empty, whatever is loaded into it later.
const (
	sizeEmpty = "empty"
	sizeSmall = "small"
	sizeLarge = "large"
)

func sizes() []string { return []string{sizeSmall, sizeLarge} }

const (
	// historyWrites is more than the 5,000 entries that etcd keeps for slow followers (server/etcdserver/server.go,
	// DefaultSnapshotCatchUpEntries), so a new member always joins by snapshot.
	historyWrites = 6000
	historyKeys   = 1000
	historyValue  = 256
	// The large database has 500 MB, written in transactions of 1 MB.
	largeBytes     = 500_000_000
	largeValue     = 20_000
	valuesPerWrite = 50
	// largeVolume is the smallest volume for the large database. Its quota is two fifths of it.
	largeVolume = "4Gi"
)

// sized returns the options for a database of this size.
func (o options) sized(size string) options {
	if least := resource.MustParse(largeVolume); size == sizeLarge && o.size.Cmp(least) < 0 {
		o.size = least
	}
	return o
}

// load gives the cluster its data and history. The small writes come last: they push the large entries out of the
// members' memory and out of the log that a restart replays.
func (s *stage) load(ctx context.Context) error {
	start := time.Now()
	leader, _, err := s.observer.leader(ctx)
	if err != nil {
		return err
	}
	random := make([]byte, largeValue)
	_, _ = rand.Read(random) // never fails
	value := string(random)
	if s.size == sizeLarge {
		err := writeAll(ctx, leader.conn, largeBytes/largeValue/valuesPerWrite, 4, func(n int) []clientv3.Op {
			puts := make([]clientv3.Op, valuesPerWrite)
			for i := range puts {
				puts[i] = clientv3.OpPut(fmt.Sprintf("/data/%04d/%02d", n, i), value)
			}
			return puts
		})
		if err != nil {
			return err
		}
	}
	err = writeAll(ctx, leader.conn, historyWrites, 64, func(n int) []clientv3.Op {
		return []clientv3.Op{clientv3.OpPut(fmt.Sprintf("/history/%04d", n%historyKeys), value[:historyValue])}
	})
	if err != nil {
		return err
	}
	if _, err := s.observer.awaitWhole(ctx, whole{voters: 3}); err != nil {
		return err
	}
	status, err := leader.conn.maintenance.Status(ctx, "")
	if err != nil {
		return fmt.Errorf("read the size of the database: %w", err)
	}
	s.say("loaded %.0f MB and %d log entries in %.1f s",
		float64(status.DbSize)/1e6, status.RaftIndex, time.Since(start).Seconds())
	return nil
}

// writeAll commits count transactions, several at a time.
func writeAll(ctx context.Context, c connection, count, atOnce int, puts func(n int) []clientv3.Op) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var workers sync.WaitGroup
	for first := range atOnce {
		workers.Go(func() {
			for n := first; n < count && ctx.Err() == nil; n += atOnce {
				err := repeat(ctx, "load the database", func(ctx context.Context) error {
					_, err := c.Txn(ctx).Then(puts(n)...).Commit()
					return err
				})
				if err != nil {
					stop(err)
				}
			}
		})
	}
	workers.Wait()
	return context.Cause(ctx)
}

package scenario

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/chaos/fault"
)

// Preloaded values fill whole pages of the database, and a transaction stays below etcd's request limit.
const (
	preloadValue = 10_000
	preloadBatch = 100
)

// Large is a plan for a database of the given size. Its faults are those whose repair takes longer with more data.
func Large(seed uint64, bytes int64) Plan {
	const minVolume = 512 << 20
	first := createWithVolumes(etcd36, fmt.Sprint(max(4*bytes, minVolume)))
	first.meanwhile = nil
	load := Step{
		Name: "serve", begin: (*scenario).beginChapter,
		prepare: func(s *scenario, ctx context.Context) error { return s.preload(ctx, bytes) },
	}
	replace := Step{Name: "replace", begin: (*scenario).replace, done: (*scenario).replaced}
	return Plan{Name: "large", Seed: seed, preloaded: true, Steps: []Step{
		first,
		load.with(
			fault.Fault{Kind: fault.EtcdPaused, Target: fault.Leader, Length: 4 * time.Second},
			fault.Fault{Kind: fault.VolumeWiped, Target: fault.Follower, Start: 6 * time.Second}),
		restartWithoutOne(),
		replace.with(fault.Fault{Kind: fault.EtcdKilled, Target: fault.Leader, Start: 10 * time.Second}),
		blackoutAfterSync(),
	}}
}

// preload writes random values outside the clients' prefix.
func (s *scenario) preload(ctx context.Context, bytes int64) error {
	s.say("load %d MiB", bytes>>20)
	value := make([]byte, preloadValue)
	for key := int64(0); key*preloadValue < bytes; key += preloadBatch {
		var puts []clientv3.Op
		for i := range int64(preloadBatch) {
			_, _ = rand.Read(value) // it returns no error
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("/data/%010d", key+i), string(value)))
		}
		err := cluster.Retry(ctx, stepLimit, func(ctx context.Context) error {
			etcd, err := s.pool.Client(cluster.Name + "-0")
			if err == nil {
				_, err = etcd.Txn(ctx).Then(puts...).Commit()
			}
			return err
		})
		if err != nil {
			return fmt.Errorf("load the database: %w", err)
		}
	}
	return nil
}

package disaster

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/chaos/cluster"
)

// call sends a request to one member.
func (s *site) call(ctx context.Context, member string, request func(context.Context, *clientv3.Client) error) error {
	return cluster.Retry(ctx, stepLimit, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
		defer cancel()
		etcd, err := s.members.Client(ctx, member)
		if err != nil {
			return err
		}
		return request(ctx, etcd)
	})
}

// send repeats a write until it is acknowledged. A TTL gives the key a lease.
func (s *site) send(ctx context.Context, w write, ttl int64) error {
	s.record = append(s.record, w)
	return s.call(ctx, first, func(ctx context.Context, etcd *clientv3.Client) (err error) {
		lease := &clientv3.LeaseGrantResponse{}
		if ttl > 0 {
			lease, err = etcd.Grant(ctx, ttl)
		}
		switch {
		case err != nil:
		case w.value == "":
			_, err = etcd.Delete(ctx, w.key)
		default:
			_, err = etcd.Put(ctx, w.key, w.value, clientv3.WithLease(lease.ID))
		}
		return err
	})
}

// value is unique, and long enough to be found in a database file.
func (s *site) value() string { return fmt.Sprintf("value-%d-%016x", len(s.record), s.random.Uint64()) }

// overwrite sets or deletes one of a few hundred keys.
func (s *site) overwrite(ctx context.Context) error {
	w := write{key: fmt.Sprint("/key/", s.random.IntN(300))}
	if s.random.IntN(5) > 0 {
		w.value = s.value()
	}
	return s.send(ctx, w, 0)
}

// work writes and deletes keys, takes a lock that outlasts the run, and lets another lease expire.
func work(ctx context.Context, s *site) error {
	const expiring, day = "/session", 24 * 60 * 60
	err := errors.Join(s.send(ctx, write{"/lock", s.value()}, day), s.send(ctx, write{expiring, s.value()}, 2))
	for n := 50 + s.random.IntN(100); n > 0 && err == nil; n-- {
		err = s.overwrite(ctx)
	}
	if err != nil {
		return err
	}
	s.record = append(s.record, write{key: expiring})
	return cluster.Retry(ctx, stepLimit, func(ctx context.Context) error {
		keys, _, err := s.read(ctx, first)
		if keys[expiring] != "" {
			return errors.New("the lease has not expired")
		}
		return err
	})
}

// read is linearizable, so it also proves that the member's log has every acknowledged write.
func (s *site) read(ctx context.Context, member string) (keys map[string]string, revision int64, err error) {
	err = s.call(ctx, member, func(ctx context.Context, etcd *clientv3.Client) error {
		got, err := etcd.Get(ctx, "/", clientv3.WithPrefix())
		if err != nil {
			return err
		}
		keys, revision = map[string]string{}, got.Header.Revision
		for _, kv := range got.Kvs {
			keys[string(kv.Key)] = string(kv.Value)
		}
		return nil
	})
	s.revision = max(s.revision, revision)
	return keys, revision, err
}

// compact drops the history up to a recent revision.
func compact(ctx context.Context, s *site) error {
	revision := s.revision - s.random.Int64N(20)
	return s.call(ctx, first, func(ctx context.Context, etcd *clientv3.Client) error {
		_, err := etcd.Compact(ctx, revision, clientv3.WithCompactPhysical())
		if errors.Is(err, rpctypes.ErrCompacted) { // an attempt that timed out has succeeded
			return nil
		}
		return err
	})
}

// underLoad does something while the client keeps writing.
func (s *site) underLoad(ctx context.Context, do func() error) error {
	ctx, stop := context.WithCancel(ctx)
	var writing sync.WaitGroup
	writing.Go(func() {
		for s.overwrite(ctx) == nil && ctx.Err() == nil {
			cluster.Sleep(ctx, 10*time.Millisecond)
		}
	})
	defer writing.Wait()
	defer stop()
	cluster.Sleep(ctx, 300*time.Millisecond)
	return do()
}

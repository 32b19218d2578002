//go:build integration

package etcdmodel_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// kv calls do with a client of the member, apart from the pool that is tested.
func (w *realWorld) kv(name string, do func(context.Context, *clientv3.Client) error) error {
	c, err := clientv3.New(clientv3.Config{Endpoints: []string{w.clientURL(name)}})
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	return do(ctx, c)
}

func (w *realWorld) put(name, value string) error {
	return w.kv(name, func(ctx context.Context, c *clientv3.Client) error {
		_, err := c.Put(ctx, value, value)
		if err == nil {
			w.acked = append(w.acked, value)
		}
		return err
	})
}

func (w *realWorld) overwrite(name string) error {
	return w.kv(name, func(ctx context.Context, c *clientv3.Client) error {
		_, err := c.Put(ctx, "large", strings.Repeat("x", largeValue))
		return err
	})
}

// commit takes a snapshot, before which etcd writes its database.
func (w *realWorld) commit(name string) error {
	return w.kv(name, func(ctx context.Context, c *clientv3.Client) error {
		snapshot, err := c.Snapshot(ctx)
		if err == nil {
			_, err = io.Copy(io.Discard, snapshot)
		}
		return err
	})
}

func (w *realWorld) lost(name string) (lost []string, err error) {
	if len(w.acked) == 0 {
		return nil, errors.New("nothing was written")
	}
	err = w.kv(name, func(ctx context.Context, c *clientv3.Client) error {
		for _, key := range w.acked {
			r, err := c.Get(ctx, key)
			if err != nil {
				return err
			}
			if len(r.Kvs) != 1 {
				lost = append(lost, key)
			}
		}
		return nil
	})
	return lost, err
}

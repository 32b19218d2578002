package main

import (
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/framework"
)

const (
	// A key takes about keyBytes in the database.
	valueBytes, keyBytes = 3900, 4096
	batchKeys            = 32
	writePoll            = 100 * time.Millisecond
)

// eachBatch yields the same keys every time. Half of each value can be compressed.
func (w *world) eachBatch(each func(prefix string, puts []clientv3.Op) error) error {
	random, value := rand.NewChaCha8([32]byte{}), make([]byte, valueBytes)
	for batch := range w.bytes / keyBytes / batchKeys {
		prefix, puts := fmt.Sprintf("data/%08d/", batch), make([]clientv3.Op, batchKeys)
		for i := range puts {
			_, _ = random.Read(value[:valueBytes/2]) // it returns no error
			puts[i] = clientv3.OpPut(fmt.Sprintf("%s%02d", prefix, i), string(value))
		}
		if err := each(prefix, puts); err != nil {
			return fmt.Errorf("the keys below %s: %w", prefix, err)
		}
	}
	return nil
}

// persist repeats a request that timed out, because all members share one disk.
func persist(ctx context.Context, c *clientv3.Client, op clientv3.Op) (r clientv3.OpResponse, err error) {
	for range 5 {
		if r, err = c.Do(ctx, op); err == nil {
			break
		}
	}
	return r, err
}

func (w *world) fill(ctx context.Context) error {
	members := w.Members(w.cluster)
	defer members.Close()
	c, err := members.Client(ctx, "demo-0")
	if err != nil {
		return err
	}
	err = w.eachBatch(func(_ string, puts []clientv3.Op) error {
		_, err := persist(ctx, c, clientv3.OpTxn(nil, puts, nil))
		return err
	})
	if err != nil {
		return err
	}
	status, err := c.Status(ctx, c.Endpoints()[0])
	if err == nil {
		log.Printf("The database has %d MiB", status.DbSize>>20)
	}
	return err
}

// checkKeys compares every value with what the client wrote.
func (w *world) checkKeys(ctx context.Context, pod *corev1.Pod) error {
	members := w.Members(w.cluster)
	defer members.Close()
	c, err := members.ClientOf(ctx, pod)
	if err != nil {
		return err
	}
	return w.eachBatch(func(prefix string, puts []clientv3.Op) error {
		r, err := persist(ctx, c, clientv3.OpGet(prefix, clientv3.WithPrefix()))
		if err != nil {
			return err
		}
		for i, put := range puts {
			if kvs := r.Get().Kvs; len(kvs) != len(puts) || string(kvs[i].Value) != string(put.ValueBytes()) {
				return fmt.Errorf("the acknowledged write of %s was lost", put.KeyBytes())
			}
		}
		return nil
	})
}

// awaitWrite returns the first Pod that accepts a write. Each attempt has a new connection, and so no backoff.
func awaitWrite(
	ctx context.Context, connect func() *framework.Members, find func() ([]corev1.Pod, error),
) (*corev1.Pod, error) {
	var failed error
	for ; ctx.Err() == nil; time.Sleep(writePoll) {
		pods, err := find()
		if err != nil {
			return nil, err
		}
		for _, pod := range pods {
			if failed = tryWrite(ctx, connect(), &pod); failed == nil {
				return &pod, nil
			}
		}
	}
	return nil, fmt.Errorf("wait for the first write: %w, after %w", ctx.Err(), failed)
}

func tryWrite(ctx context.Context, members *framework.Members, pod *corev1.Pod) error {
	defer members.Close()
	ctx, cancel := context.WithTimeout(ctx, 5*writePoll)
	defer cancel()
	c, err := members.ClientOf(ctx, pod)
	if err == nil {
		_, err = c.Put(ctx, "first-write", "")
	}
	return err
}

package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/test/etcdtest"
)

const (
	etcdAddress   = "127.0.0.1:23790"
	peerAddress   = "127.0.0.1:23800"
	s3Address     = "127.0.0.1:23810"
	reportAddress = "127.0.0.1:23820"

	storeArgument = `--destination={"s3":{"bucket":"backups","region":"us-east-1","endpoint":"http://` + s3Address + `"}}`
	folder        = "bench/demo"
)

func credentials() []string {
	return []string{
		"AWS_ACCESS_KEY_ID=test", "AWS_SECRET_ACCESS_KEY=testsecret", "ROOT_ACCESS_KEY=test", "ROOT_SECRET_KEY=testsecret",
	}
}

// world is an etcd with a store beside it, in a directory that goes with them.
type world struct {
	*bench
	dir    string
	etcd   etcdtest.Member
	store  *process
	client *clientv3.Client
	// restoreMemory is what the last restore took.
	restoreMemory int64
}

func (b *bench) world(ctx context.Context, etcdFlags ...string) (_ *world, err error) {
	w := &world{bench: b}
	defer func() {
		if err != nil {
			w.close()
		}
	}()
	if w.dir, err = os.MkdirTemp("", "bench-archive"); err != nil {
		return nil, fmt.Errorf("make a directory: %w", err)
	}
	// Each directory in that of the server is a bucket.
	if err := os.MkdirAll(filepath.Join(w.dir, "s3", "backups"), 0o700); err != nil {
		return nil, fmt.Errorf("make a bucket: %w", err)
	}
	w.store, err = start(b.programs.s3, credentials(), "--port", s3Address, "posix", filepath.Join(w.dir, "s3"))
	if err != nil {
		return nil, err
	}
	if err := listens(s3Address); err != nil {
		return nil, err
	}
	return w, w.serve(ctx, filepath.Join(w.dir, "etcd"), etcdFlags...)
}

// serve starts etcd on a data directory, and connects to it.
func (w *world) serve(ctx context.Context, dir string, flags ...string) (err error) {
	w.etcd = etcdtest.Member{
		Programs: w.programs.etcd, Name: "m", Dir: dir,
		ClientURL: "http://" + etcdAddress, PeerURL: "http://" + peerAddress,
		Flags: append([]string{"--log-level=error", "--quota-backend-bytes=17179869184"}, flags...),
	}
	if err := w.etcd.Start(etcdtest.InitialCluster(&w.etcd)); err != nil {
		return err
	}
	if err := listens(etcdAddress); err != nil {
		return err
	}
	w.client, err = clientv3.New(clientv3.Config{Endpoints: []string{"http://" + etcdAddress}, Logger: zap.NewNop()})
	if err != nil {
		return fmt.Errorf("connect to etcd: %w", err)
	}
	_, err = w.client.Get(ctx, "x")
	return err
}

func (w *world) close() {
	if w.client != nil {
		_ = w.client.Close() // its server ends
	}
	w.etcd.Kill()
	if w.store != nil {
		w.store.Kill()
	}
	_ = os.RemoveAll(w.dir) // a temporary directory
}

// archiver runs beside the cluster. It has begun once it is returned. The flags override the usual ones.
func (w *world) archiver(ctx context.Context, flags ...string) (*process, error) {
	work := filepath.Join(w.dir, "work")
	if err := os.MkdirAll(work, 0o700); err != nil {
		return nil, fmt.Errorf("make a directory: %w", err)
	}
	p, err := start(w.programs.archive, credentials(), append([]string{
		"run", storeArgument, "--folder=" + folder, "--work=" + work, "--interval=" + w.interval.String(),
		"--endpoints=http://" + etcdAddress, "--metrics=http://" + etcdAddress + "/metrics", "--listen=" + reportAddress,
	}, flags...)...)
	if err != nil {
		return nil, err
	}
	return p, w.stored(ctx, "full/", p)
}

// stored waits until the store has an object whose name has such a part.
func (w *world) stored(ctx context.Context, part string, by *process) error {
	for end := time.Now().Add(5 * time.Minute); time.Now().Before(end); time.Sleep(poll) {
		if names, err := w.objects(part); err != nil || len(names) > 0 || ctx.Err() != nil {
			return errors.Join(err, ctx.Err())
		}
	}
	return fmt.Errorf("the store has no object %s\n%s", part, by.Log())
}

// objects of the bucket and their sizes.
func (w *world) objects(part string) (map[string]int64, error) {
	found := map[string]int64{}
	root := filepath.Join(w.dir, "s3", "backups", folder)
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !strings.Contains(path, part) {
			return err
		}
		info, err := entry.Info()
		if err == nil {
			found[path] = info.Size()
		}
		return err
	})
	if errors.Is(err, fs.ErrNotExist) {
		err = nil // it was written or removed just now
	}
	return found, err
}

// write puts values at a steady rate, and tells how long each took and when it was acknowledged, by revision.
func (w *world) write(
	ctx context.Context, count, perSecond, workers int, put func(i int) (key, value string),
) (latencies []time.Duration, acknowledged map[int64]time.Time, err error) {
	acknowledged = map[int64]time.Time{}
	var mu sync.Mutex
	var group sync.WaitGroup
	numbers := make(chan int)
	for range workers {
		group.Go(func() {
			for i := range numbers {
				key, value := put(i)
				began := time.Now()
				r, putErr := w.client.Put(ctx, key, value)
				mu.Lock()
				if putErr != nil {
					err = errors.Join(err, putErr)
				} else {
					latencies = append(latencies, time.Since(began))
					acknowledged[r.Header.Revision] = time.Now()
				}
				mu.Unlock()
			}
		})
	}
	began := time.Now()
	for i := 0; i < count && ctx.Err() == nil; i++ {
		time.Sleep(time.Until(began.Add(time.Duration(i) * time.Second / time.Duration(perSecond))))
		numbers <- i
	}
	close(numbers)
	group.Wait()
	return latencies, acknowledged, err
}

func percentile(values []time.Duration, percent int) time.Duration {
	sorted := slices.Sorted(slices.Values(values))
	return sorted[len(sorted)*percent/100]
}

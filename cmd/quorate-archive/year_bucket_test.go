//go:build integration

package main

import (
	"bytes"
	"context"
	"io"
	"io/fs"
	"maps"
	"runtime"
	"runtime/metrics"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/quorate/quorate/internal/archive/store"
)

// countingBucket is object storage in memory that counts requests as a provider bills them.
type countingBucket struct {
	mu            sync.Mutex
	objects       map[string][]byte
	deniesDeletes bool
	latency       time.Duration
	cost          cost
	reading       int
}

// cost is what a program took: requests, the most reads at one time, and the most memory in use.
type cost struct{ Lists, Gets, Deletes, Parallel, HeapMiB int }

func (b *countingBucket) Create(_ context.Context, name string, content io.Reader) error {
	all, err := io.ReadAll(content)
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, exists := b.objects[name]; err == nil && !exists {
		b.objects[name] = all
	}
	return err
}

func (b *countingBucket) Open(_ context.Context, name string) (io.ReadCloser, error) {
	b.mu.Lock()
	b.reading++
	b.cost.Gets, b.cost.Parallel = b.cost.Gets+1, max(b.cost.Parallel, b.reading)
	content, exists := b.objects[name]
	latency := b.latency
	b.mu.Unlock()
	time.Sleep(latency)
	b.change(func() { b.reading-- })
	if !exists {
		return nil, fs.ErrNotExist
	}
	return io.NopCloser(bytes.NewReader(content)), nil
}

func (b *countingBucket) List(_ context.Context, prefix string, skip store.Skip) ([]store.Object, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	names := slices.Sorted(maps.Keys(b.objects))
	l := store.Listing{Skip: skip}
	for l.More() {
		b.cost.Lists++
		first, _ := slices.BinarySearch(names, max(prefix, l.From))
		for i, name := range names[first:] {
			if i > 0 && i%1000 == 0 {
				b.cost.Lists++
			}
			if !strings.HasPrefix(name, prefix) || !l.Add(store.Object{Name: name, Size: int64(len(b.objects[name]))}) {
				break
			}
		}
	}
	return l.Objects(), nil
}

func (b *countingBucket) Delete(_ context.Context, name string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.cost.Deletes++; b.deniesDeletes {
		return store.ErrKept
	}
	delete(b.objects, name)
	return nil
}

func (b *countingBucket) change(do func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	do()
}

func (b *countingBucket) all() (objects map[string][]byte) {
	b.change(func() { objects = maps.Clone(b.objects) })
	return objects
}

// corrupt flips a bit in an object. Some flips are no damage: in repetitive data, another offset copies the same bytes.
func (b *countingBucket) corrupt(name string) {
	b.change(func() {
		content := bytes.Clone(b.objects[name])
		for at, err := len(content)/2, error(nil); err == nil; at++ {
			content[at] ^= 1
			_, err = zstd.DecodeTo(nil, content)
		}
		b.objects[name] = content
	})
}

// measure returns the cost of a program. Its memory is the growth of the live heap.
func (b *countingBucket) measure(program func()) (c cost) {
	live := func() int {
		sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
		metrics.Read(sample)
		return int(sample[0].Value.Uint64() >> 20)
	}
	runtime.GC()
	b.change(func() { b.cost = cost{} })
	before := live()
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	go func() {
		for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
			b.change(func() { b.cost.HeapMiB = max(b.cost.HeapMiB, live()-before) })
		}
	}()
	program()
	b.change(func() { c = b.cost })
	return c
}

package archive

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"strings"
	"sync"

	"github.com/quorate/quorate/internal/archive/store"
)

// CacheDescriptions caches the descriptions in a store. They never change, and object storage charges per request.
func CacheDescriptions(storage store.Store) store.Store {
	return &descriptionCache{Store: storage, known: map[string][]byte{}}
}

type descriptionCache struct {
	store.Store
	mu    sync.Mutex
	known map[string][]byte
}

func (r *descriptionCache) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	if !strings.HasSuffix(name, describeSuffix) || strings.Contains(name, leaseDir) { // the lock would serialize those
		return r.Store.Open(ctx, name)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if content, known := r.known[name]; known {
		return io.NopCloser(bytes.NewReader(content)), nil
	}
	object, err := r.Store.Open(ctx, name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = object.Close() }() // read-only, so the error is irrelevant
	content, err := io.ReadAll(object)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	r.known[name] = content
	return io.NopCloser(bytes.NewReader(content)), nil
}

func (r *descriptionCache) Delete(ctx context.Context, name string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.known, name)
	return r.Store.Delete(ctx, name)
}

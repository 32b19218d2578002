package archive

import (
	"bytes"
	"context"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/archive/store"
)

// memoryStore is a Store in memory.
type memoryStore map[string][]byte

func (m memoryStore) Create(_ context.Context, name string, content io.Reader) error {
	b, err := io.ReadAll(content)
	if _, exists := m[name]; err == nil && !exists {
		m[name] = b
	}
	return err
}

func (m memoryStore) Open(_ context.Context, name string) (io.ReadCloser, error) {
	b, exists := m[name]
	if !exists {
		return nil, fs.ErrNotExist
	}
	return io.NopCloser(bytes.NewReader(b)), nil
}

func (m memoryStore) List(_ context.Context, prefix string, skip store.Skip) ([]store.Object, error) {
	var found []store.Object
	for _, name := range slices.Sorted(maps.Keys(m)) {
		if strings.HasPrefix(name, prefix) && (skip == nil || skip(name) == "") {
			found = append(found, store.Object{Name: name, Size: int64(len(m[name]))})
		}
	}
	return found, nil
}

func (m memoryStore) Delete(_ context.Context, name string) error {
	delete(m, name)
	return nil
}

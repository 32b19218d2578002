package archive

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"testing"
)

// counting is a store that counts reads.
type counting struct {
	memoryStore
	reads int
}

func (c *counting) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	c.reads++
	return c.memoryStore.Open(ctx, name)
}

func TestRemember_ReadsDescriptionOnce(t *testing.T) {
	t.Parallel()
	counted := &counting{memoryStore: memoryStore{
		"full/0000000000000001-a.json": []byte(`{"revision":1,"sum":"a"}`), "full/0000000000000001-a.db.zst": []byte("x"),
	}}
	storage := CacheDescriptions(counted)
	for range 3 {
		idx, err := ReadIndex(t.Context(), storage)
		if err != nil || len(idx.Fulls) != 1 || idx.Fulls[0].Revision != 1 {
			t.Fatalf("the copies are %+v (%v), want one of revision 1", idx.Fulls, err)
		}
	}
	if counted.reads != 1 {
		t.Errorf("it was read %d times", counted.reads)
	}
	if err := storage.Delete(t.Context(), "full/0000000000000001-a.json"); err != nil {
		t.Fatal(err)
	}
	if _, err := storage.Open(t.Context(), "full/0000000000000001-a.json"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("after its deletion the error is %v", err)
	}
}

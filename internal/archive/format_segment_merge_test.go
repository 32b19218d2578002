package archive

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
)

// lockedStore refuses deletions.
type lockedStore struct{ memoryStore }

func (lockedStore) Delete(_ context.Context, name string) error {
	return fmt.Errorf("delete %s: %w", name, store.ErrKept)
}

func TestMergeAndExpire_DeletionForbidden(t *testing.T) {
	t.Parallel()
	storage := lockedStore{memoryStore{}}
	for number := int64(2); number <= 4; number++ {
		s, content := sealed(t, []Revision{{Number: number, Time: day(1), Events: []Event{{Record: []byte("x")}}}})
		storage.memoryStore[s.Name()] = content
	}
	for range 2 {
		if _, err := Merge(t.Context(), storage, day(2)); err != nil {
			t.Fatal(err)
		}
		if _, err := Expire(t.Context(), storage, day(9), time.Hour); err != nil {
			t.Fatal(err)
		}
	}
	c, err := ReadCatalogue(t.Context(), storage)
	if err != nil {
		t.Fatal(err)
	}
	if _, last := c.after(1); last != 4 {
		t.Errorf("the log reaches to revision %d, want 4", last)
	}
}

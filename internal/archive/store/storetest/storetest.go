// Package storetest is the conformance test for implementations of store.Store.
package storetest

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/internal/archive/store"
)

// KeepsPromises tests the contract of store.Store on an empty store. Objects larger than the given size must use a
// multipart upload.
func KeepsPromises(t *testing.T, storage store.Store, part int) {
	t.Helper()
	large := make([]byte, part+1)
	_, _ = rand.Read(large) // it returns no error
	content := map[string][]byte{"log/2": []byte("two"), "log/1": []byte("one"), "full/1-a.db": large, "head/1": {}}
	for name, b := range content {
		mustCreate(t, storage, name, b)
	}
	t.Run("what was written comes back", func(t *testing.T) {
		for name, want := range content {
			if got := mustRead(t, storage, name); !bytes.Equal(got, want) {
				t.Errorf("%s has %d bytes, want %d, and the same", name, len(got), len(want))
			}
		}
	})
	t.Run("what is there is listed in order", func(t *testing.T) {
		all := []store.Object{
			{Name: "full/1-a.db", Size: int64(len(large))}, {Name: "head/1"}, {Name: "log/1", Size: 3}, {Name: "log/2", Size: 3},
		}
		for prefix, want := range map[string][]store.Object{
			"": all, "log/": all[2:], "lo": all[2:], "full/1-": all[:1], "proof/": nil,
		} {
			got, err := storage.List(t.Context(), prefix, nil)
			if diff := cmp.Diff(want, got); diff != "" || err != nil {
				t.Errorf("below %q: %s %v", prefix, diff, err)
			}
		}
	})
	t.Run("what is there is not replaced", func(t *testing.T) {
		other := bytes.Repeat([]byte("x"), len(large))
		for _, name := range []string{"log/1", "full/1-a.db"} {
			mustCreate(t, storage, name, other)
			if !bytes.Equal(mustRead(t, storage, name), content[name]) {
				t.Errorf("%s has other content than was written first", name)
			}
		}
	})
	t.Run("what breaks off is not there", func(t *testing.T) { checkInterruptedUpload(t, storage, large) })
	t.Run("a listing skips", func(t *testing.T) { checkSkip(t, store.Within(storage, "many")) })
	t.Run("of two writers one wins", func(t *testing.T) { checkTwoWriters(t, storage) })
	t.Run("what is deleted is gone", func(t *testing.T) {
		if err := errors.Join(storage.Delete(t.Context(), "log/1"), storage.Delete(t.Context(), "log/1")); err != nil {
			t.Error(err)
		}
		checkMissing(t, storage, "log/1")
	})
}

func mustCreate(t *testing.T, storage store.Store, name string, content []byte) {
	t.Helper()
	if err := storage.Create(t.Context(), name, bytes.NewReader(content)); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
}

func mustRead(t *testing.T, storage store.Store, name string) []byte {
	t.Helper()
	object, err := storage.Open(t.Context(), name)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	content, err := io.ReadAll(object)
	if err = errors.Join(err, object.Close()); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return content
}

func checkMissing(t *testing.T, storage store.Store, name string) {
	t.Helper()
	if object, err := storage.Open(t.Context(), name); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the error of an object that is not there is %v", err)
		if err == nil {
			_ = object.Close() // the test has failed
		}
	}
}

// checkInterruptedUpload makes the source of an upload fail, both before and after the first part is full.
func checkInterruptedUpload(t *testing.T, storage store.Store, large []byte) {
	t.Helper()
	broken := errors.New("the pipe broke")
	for name, begun := range map[string][]byte{"log/small": []byte("begun"), "log/large": large} {
		source := io.MultiReader(bytes.NewReader(begun), failing{broken})
		if err := storage.Create(t.Context(), name, source); !errors.Is(err, broken) {
			t.Errorf("%s: the error is %v, want the one of its source", name, err)
		}
		checkMissing(t, storage, name)
	}
}

type failing struct{ err error }

func (f failing) Read([]byte) (int, error) { return 0, f.err }

// checkTwoWriters has two archivers write the same name at once.
func checkTwoWriters(t *testing.T, storage store.Store) {
	t.Helper()
	var writers sync.WaitGroup
	for _, letter := range []string{"a", "b"} {
		writers.Go(func() {
			if err := storage.Create(t.Context(), "log/3", strings.NewReader(strings.Repeat(letter, 1000))); err != nil {
				t.Error(err)
			}
		})
	}
	writers.Wait()
	got := string(mustRead(t, storage, "log/3"))
	if got != strings.Repeat("a", 1000) && got != strings.Repeat("b", 1000) {
		t.Errorf("the object is of neither writer: %q", got)
	}
}

// checkSkip leaves out a range of names that includes the end of a page.
func checkSkip(t *testing.T, storage store.Store) {
	t.Helper()
	for i := range store.PageSize + 13 {
		mustCreate(t, storage, fmt.Sprintf("%04d", i), nil)
	}
	got, err := storage.List(t.Context(), "", func(name string) string {
		if name > "0000" && name < "1011" {
			return "1011"
		}
		return ""
	})
	if diff := cmp.Diff([]store.Object{{Name: "0000"}, {Name: "1011"}, {Name: "1012"}}, got); diff != "" || err != nil {
		t.Error(diff, err)
	}
}

package store_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

func TestDirectory_ImplementsStore(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	d, err := store.NewDirectory(root)
	if err != nil {
		t.Fatal(err)
	}
	storetest.KeepsPromises(t, store.Within(d, "a"), 1<<20)
	if err := d.Create(t.Context(), "../outside", strings.NewReader("")); err == nil {
		t.Error("a name outside the directory was accepted")
	}
	// A process that was killed leaves such a file.
	if err := os.WriteFile(filepath.Join(root, "a/head", ".unfinished-3"), []byte("thr"), 0o600); err != nil {
		t.Fatal(err)
	}
	if objects, err := d.List(t.Context(), "a/head/", nil); err != nil || len(objects) != 1 {
		t.Errorf("an unfinished file is listed: %v %v", objects, err)
	}
}

func TestDirectory_ListsCompletelyDuringDeletions(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	d, err := store.NewDirectory(root)
	const files = 2000
	for i := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(root, fmt.Sprint(i)), nil, 0o600))
	}
	if err = errors.Join(err, d.Create(t.Context(), "log/stays", strings.NewReader(""))); err != nil {
		t.Fatal(err)
	}
	var deleting sync.WaitGroup
	deleting.Go(func() {
		for i := range files {
			if err := d.Delete(t.Context(), fmt.Sprint(files-1-i)); err != nil {
				t.Error(err)
			}
		}
	})
	for left := files; left > 1 && !t.Failed(); {
		objects, err := d.List(t.Context(), "", nil)
		if left = len(objects); !slices.Contains(objects, store.Object{Name: "log/stays"}) {
			t.Errorf("a listing of %d objects lacks the one that stays: %v", left, err)
		}
	}
	deleting.Wait()
	if err := os.RemoveAll(root); err != nil {
		t.Fatal(err)
	}
	if _, err := d.List(t.Context(), "", nil); err == nil {
		t.Error("a directory that is gone counts as empty")
	}
}

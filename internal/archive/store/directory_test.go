package store_test

import (
	"os"
	"path/filepath"
	"strings"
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
	if objects, err := d.List(t.Context(), "a/head/"); err != nil || len(objects) != 1 {
		t.Errorf("an unfinished file is listed: %v %v", objects, err)
	}
}

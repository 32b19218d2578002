package datadir

import (
	"os"
	"path/filepath"
	"testing"
)

func TestMoveByCopy_KeepsTheSourceOfAFailedCopy(t *testing.T) {
	dir := t.TempDir()
	from := filepath.Join(dir, "db")
	if err := os.WriteFile(from, []byte("data"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := moveByCopy(from, filepath.Join(dir, "missing", "db")); err == nil {
		t.Error("the copy into a missing directory succeeded")
	}
	if _, err := os.Stat(from); err != nil {
		t.Errorf("the source is gone: %v", err)
	}
}

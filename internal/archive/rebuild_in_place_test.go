package archive

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestRemoveAndRename_StopsAtFailedRemoval(t *testing.T) {
	t.Parallel()
	to := filepath.Join(t.TempDir(), "new.db")
	from := to + ".half"
	if err := os.WriteFile(from, []byte("unfinished"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := removeAndRename(from, to); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the error is %v", err)
	}
	if _, err := os.Stat(to); err == nil {
		t.Error("after the failure, the unfinished database has the final name")
	}
}

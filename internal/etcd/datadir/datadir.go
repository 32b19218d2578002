// Package datadir reads and checks the write-ahead log and the database in an etcd data directory, without running
// etcd, and saves snapshots. It never modifies a member's own data, only copies.
package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Paths below the data directory (etcd server/storage/datadir).
const (
	walDir   = "member/wal"
	snapDir  = "member/snap"
	database = snapDir + "/db"
)

// Database returns the path of the database in a data directory.
func Database(dir string) string { return filepath.Join(dir, database) }

// ErrDamaged marks an error about content that was read successfully. Any other error says nothing about the data.
var ErrDamaged = errors.New("its database is damaged")

func damaged(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrDamaged, fmt.Sprintf(format, args...))
}

// listFiles returns the sorted paths of the files in a directory whose names have a suffix.
// Invariant: it returns none only after a complete listing, or if the directory does not exist.
func listFiles(dir, suffix string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !isAbsent(dir) {
		return nil, fmt.Errorf("list its files: %w", err)
	}
	var paths []string
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), suffix) {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths, nil
}

// isAbsent reports whether a path is known not to exist. Behind a link that leads nowhere, such as to a volume that is
// not mounted, nothing is known.
func isAbsent(path string) bool {
	if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
		return false
	}
	parent := filepath.Dir(path)
	_, err := os.Stat(parent)
	return err == nil || (parent != path && isAbsent(parent))
}

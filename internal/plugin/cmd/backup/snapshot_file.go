package backup

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/quorate/quorate/internal/etcd/datadir/checksum"
)

// saveSnapshot writes a snapshot to a file that only the current user can read, and verifies its checksum.
func saveSnapshot(from io.ReadCloser, path string) (size int64, sum string, err error) {
	defer func() { err = errors.Join(err, from.Close()) }()
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return 0, "", fmt.Errorf("create the file: %w", err)
	}
	check := checksum.New()
	size, err = io.Copy(io.MultiWriter(file, check), from)
	if err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return size, "", fmt.Errorf("write %s: %w", path, err)
	}
	sum, err = check.Verify()
	return size, sum, err
}

// renameToNew renames a file, and fails if the new name exists. It first takes that name with an empty file, because a
// rename replaces what is there, and not every file system has hard links.
func renameToNew(from, to string) error {
	empty, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_ = empty.Close() // nothing was written
	if err := os.Rename(from, to); err != nil {
		return errors.Join(err, os.Remove(to))
	}
	return nil
}

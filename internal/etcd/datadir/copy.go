package datadir

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// Copy copies the write-ahead log, the snapshots and the database of a data directory that no etcd has open. The target
// must not exist.
func Copy(from, to string) error {
	if _, err := os.Lstat(to); err == nil {
		return fmt.Errorf("copy to %s: it exists", to)
	}
	for _, dir := range []string{walDir, snapDir} {
		if err := os.MkdirAll(filepath.Join(to, dir), 0o700); err != nil {
			return fmt.Errorf("copy the data: %w", err)
		}
		entries, err := os.ReadDir(filepath.Join(from, dir))
		if err != nil {
			return fmt.Errorf("copy the data: %w", err)
		}
		for _, e := range entries {
			if !wanted(e) {
				continue
			}
			if err := copyFile(filepath.Join(from, dir, e.Name()), filepath.Join(to, dir, e.Name())); err != nil {
				return err
			}
		}
	}
	return nil
}

// wanted excludes files that etcd was writing when it exited (".tmp"), and files that it set aside (".broken").
func wanted(e fs.DirEntry) bool {
	return e.Type().IsRegular() &&
		(e.Name() == "db" || slices.Contains([]string{".wal", ".snap", ".db"}, filepath.Ext(e.Name())))
}

// Move replaces a file with another, even across file systems.
func Move(from, to string) error {
	// ext4 immediately flushes a file that replaces another, which is not needed yet.
	if err := os.Remove(to); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("move %s: %w", from, err)
	}
	err := os.Rename(from, to)
	if errors.Is(err, syscall.EXDEV) {
		return errors.Join(copyFile(from, to), os.Remove(from))
	}
	if err != nil {
		return fmt.Errorf("move %s: %w", from, err)
	}
	return nil
}

func copyFile(from, to string) (err error) {
	in, err := os.Open(from)
	if err != nil {
		return fmt.Errorf("copy the data: %w", err)
	}
	defer func() { _ = in.Close() }() // it was only read
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return fmt.Errorf("copy the data: %w", err)
	}
	defer func() {
		if closed := out.Close(); err == nil && closed != nil {
			err = fmt.Errorf("copy the data: %w", closed)
		}
	}()
	if _, err := io.Copy(out, in); err != nil {
		return fmt.Errorf("copy %s: %w", from, err)
	}
	return nil
}

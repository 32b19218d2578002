package datadir

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/quorate/quorate/internal/etcd/datadir/checksum"
)

// SaveDatabase saves the database of the snapshot that write produces. It verifies the checksum and flushes the file
// while the snapshot arrives, so that little is left to do afterward.
func SaveDatabase(path string, write func(io.Writer) error) error {
	if _, err := SaveSnapshot(path, true, write); err != nil {
		return err
	}
	return RemoveSum(path)
}

// SaveSnapshot saves the snapshot that write produces, verifies its checksum, and returns the first half of that in
// hexadecimal digits. Set early for a file that will be synced: it is then flushed to disk as it grows.
func SaveSnapshot(path string, early bool, write func(io.Writer) error) (string, error) {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) { // it can have a second name
		return "", err
	}
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return "", err
	}
	out, sum := io.Writer(file), checksum.New()
	if early {
		out = &writtenOut{File: file}
	}
	if err = cmp.Or(write(io.MultiWriter(out, sum, copyProgress{})), file.Close()); err != nil {
		return "", err
	}
	return sum.Verify()
}

// RemoveSum strips the checksum from a snapshot, leaving its database.
func RemoveSum(path string) error {
	info, err := os.Stat(path)
	if err == nil {
		err = os.Truncate(path, info.Size()-sha256.Size)
	}
	if err != nil {
		return fmt.Errorf("write a database: %w", err)
	}
	return nil
}

// copyProgress counts the bytes of a snapshot as progress.
type copyProgress struct{}

func (copyProgress) Write(b []byte) (int, error) {
	copiedBytes.Add(int64(len(b)))
	return len(b), nil
}

// writtenOut is a file that is flushed to disk as it grows, so that the final sync waits only for the remainder.
type writtenOut struct {
	*os.File
	pending int
}

// flushBytes is how much is written between two flushes.
const flushBytes = 8 << 20

func (w *writtenOut) Write(b []byte) (int, error) {
	n, err := w.File.Write(b)
	w.pending += n
	if w.pending >= flushBytes {
		w.pending = 0
		beginFlush(w.File)
	}
	return n, err
}

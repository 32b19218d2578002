package datadir

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
)

// pageBytes divide the size of each database.
const pageBytes = 512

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
	out := &summed{out: file, sum: sha256.New()}
	if early {
		out.out = &writtenOut{File: file}
	}
	if err = cmp.Or(write(out), file.Close()); err != nil {
		return "", err
	}
	return out.check()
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

// summed passes a snapshot on, and sums it up meanwhile: its last bytes are the sum of all before them.
type summed struct {
	out  io.Writer
	sum  hash.Hash
	size int64
	end  []byte // what may be the sum
}

func (s *summed) Write(b []byte) (int, error) {
	n, err := s.out.Write(b)
	s.size += int64(n)
	copiedBytes.Add(int64(n))
	s.add(b[:n])
	return n, err
}

func (s *summed) add(b []byte) {
	if len(b) < sha256.Size {
		b = append(s.end, b...)
		s.end = nil
	}
	_, _ = s.sum.Write(s.end) // a hash returns no error
	rest := max(0, len(b)-sha256.Size)
	_, _ = s.sum.Write(b[:rest])
	s.end = append(s.end[:0], b[rest:]...)
}

// check compares the sum with that at the end, and returns it as names have it.
func (s *summed) check() (string, error) {
	if size := s.size - sha256.Size; size <= 0 || size%pageBytes != 0 {
		return "", errors.New("the snapshot is incomplete: its checksum is missing")
	}
	if !bytes.Equal(s.sum.Sum(nil), s.end) {
		return "", errors.New("the snapshot is damaged: its checksum does not match")
	}
	return hex.EncodeToString(s.end[:sha256.Size/2]), nil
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
	if w.pending += n; w.pending >= flushBytes {
		w.pending = 0
		beginFlush(w.File)
	}
	return n, err
}

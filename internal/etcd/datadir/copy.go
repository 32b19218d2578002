package datadir

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"syscall"
)

const (
	copyAttempts = 3
	// headBytes include both meta pages, for pages of up to 64 KiB.
	headBytes = 128 << 10
)

// copyDatabase copies a database that etcd may have open.
// Invariant: no transaction was committed during the copy. Each one changes a meta page, and until then writes only to
// free pages.
func copyDatabase(from, to string, kept bool) error {
	for range copyAttempts {
		before, err := readHead(from)
		if err != nil {
			return err
		}
		if err := copyFile(from, to, kept); err != nil {
			return err
		}
		if after, err := readHead(from); err != nil || bytes.Equal(before, after) {
			return err
		}
	}
	return errors.New("etcd keeps writing to its database")
}

func readHead(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read its database: %w", err)
	}
	defer func() { _ = file.Close() }() // it was only read
	head, err := io.ReadAll(io.LimitReader(file, headBytes))
	if err != nil {
		return nil, fmt.Errorf("read its database: %w", err)
	}
	return head, nil
}

// Move replaces a file with another, even across file systems.
func Move(from, to string) error {
	// ext4 immediately flushes a file that replaces another, which is not needed yet.
	if err := os.Remove(to); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("move %s: %w", from, err)
	}
	err := os.Rename(from, to)
	if errors.Is(err, syscall.EXDEV) {
		return moveByCopy(from, to)
	}
	if err != nil {
		return fmt.Errorf("move %s: %w", from, err)
	}
	return nil
}

// moveByCopy removes the source only once its copy is complete.
func moveByCopy(from, to string) error {
	if err := copyFile(from, to, true); err != nil {
		return err
	}
	return os.Remove(from)
}

// copyFile flushes a file that is kept as it grows, so that the final sync waits only for the remainder.
func copyFile(from, to string, kept bool) error {
	in, err := os.Open(from)
	if err != nil {
		return fmt.Errorf("copy the database: %w", err)
	}
	defer func() { _ = in.Close() }() // it was only read
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return fmt.Errorf("copy the database: %w", err)
	}
	for n := int64(flushBytes); n == flushBytes && err == nil; {
		n, err = io.Copy(out, io.LimitReader(in, flushBytes))
		copiedBytes.Add(n)
		if kept {
			beginFlush(out)
		}
	}
	if err = errors.Join(err, out.Close()); err != nil {
		return fmt.Errorf("copy the database: %w", err)
	}
	return nil
}

// Package unpack finds the database in a snapshot file, which may be compressed. The format is detected from the
// content, not the name. The plugin uses it too, so it does not read the database.
package unpack

import (
	"archive/zip"
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/klauspost/compress/zstd"
)

const (
	// headBytes is enough to identify a file: a database is recognized by its first two pages.
	headBytes = 8 << 10
	// maxLayers allows for a file that was packed twice, plus one more layer.
	maxLayers = 3
)

// databaseMagic is in each of the first two pages of a database, after their headers (bbolt internal/common/meta.go).
const firstPage, secondPage, databaseMagic = 16, 4096 + 16, "\xed\xda\x0c\xed"

// CopyAgain is the advice for a damaged file.
const CopyAgain = "Upload it again from its source, or specify an older snapshot"

// The errors for a file that is not unpacked.
var (
	ErrEmpty       = errors.New("it is empty. Upload it again from its source")
	ErrTruncated   = errors.New("it is incomplete: an upload or a copy was interrupted. " + CopyAgain)
	errNotSnapshot = errors.New("it is not an etcd snapshot. Specify a file written by etcdctl snapshot save, " +
		"or member/snap/db. It may be compressed with gzip, zstd or zip")
	errNoTarget = errors.New("there is nowhere to write it")
)

// Target is where a database is written.
type Target struct {
	Path string
	// Limit is asked before each file is written. It returns the size at which to give up, and the error for that.
	Limit func() (size int64, reached error)
}

// Save writes the database in an object to the target, and closes the object.
func Save(object io.ReadCloser, to Target) error {
	_, err := unpack(object, to)
	return err
}

// Check refuses a local file if Save would do so by its first bytes, and reports whether the file is compressed.
func Check(path string) (packed bool, err error) {
	file, err := os.Open(path)
	if err != nil {
		return false, err
	}
	if packed, err = unpack(file, Target{}); errors.Is(err, errNoTarget) {
		return packed, nil
	}
	return packed, err
}

func unpack(object io.ReadCloser, to Target) (packed bool, err error) {
	defer func() { _ = object.Close() }() // what was read is checked later
	content := object
	for layer := range maxLayers {
		in := bufio.NewReaderSize(content, headBytes)
		head, err := in.Peek(headBytes)
		has := func(offset int, magic string) bool {
			return len(head) > offset && bytes.HasPrefix(head[offset:], []byte(magic))
		}
		var next io.ReadCloser
		switch {
		case err != nil && !errors.Is(err, io.EOF):
			return false, explainTruncation(err)
		case len(head) == 0:
			return false, ErrEmpty
		case has(firstPage, databaseMagic), has(secondPage, databaseMagic):
			return layer > 0, to.write(in, to.Path)
		case has(0, "\x28\xb5\x2f\xfd"), has(1, "\x2a\x4d\x18"): // pzstd begins with a skippable frame (RFC 8878, 3.1.2)
			next, err = openZstd(in)
		case has(0, "\x1f\x8b"):
			next, err = openGzip(in)
		case has(0, "PK\x03\x04"): // as k3s does with --etcd-snapshot-compress
			next, err = to.openZip(content, in)
		default:
			return false, errNotSnapshot
		}
		if err != nil {
			return true, err
		}
		defer func() { _ = next.Close() }() // as above
		content = next
	}
	return true, errNotSnapshot
}

// write creates a file that only the current user can read, as etcd does. It leaves none after a failure.
func (t Target) write(content io.Reader, path string) error {
	if t.Path == "" {
		return errNoTarget
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	limit, reached := t.Limit() // an earlier attempt's file no longer takes up space
	written, err := io.Copy(file, io.LimitReader(content, limit))
	if written == limit {
		err = reached
	}
	if err = errors.Join(explainTruncation(err), file.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}

// explainTruncation returns the read error, described as a truncated file if that is the cause.
func explainTruncation(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return ErrTruncated
	}
	return err
}

func openZstd(content io.Reader) (io.ReadCloser, error) {
	packed, err := zstd.NewReader(content, zstd.WithDecoderConcurrency(1))
	if err != nil {
		return nil, fmt.Errorf("decompress it: %w", err)
	}
	return packed.IOReadCloser(), nil
}

func openGzip(content io.Reader) (io.ReadCloser, error) {
	packed, err := gzip.NewReader(content)
	if err != nil {
		return nil, fmt.Errorf("decompress it: %w", explainTruncation(err))
	}
	return packed, nil
}

// openZip needs a file, because the directory of a zip file is at its end. If the source is none, it saves the content.
func (t Target) openZip(source, content io.Reader) (io.ReadCloser, error) {
	if file, is := source.(*os.File); is {
		return openOnlyEntry(file.Name())
	}
	path := t.Path + ".zip"
	if err := t.write(content, path); err != nil {
		return nil, err
	}
	defer func() { _ = os.Remove(path) }() // its space is freed once the entry is closed
	return openOnlyEntry(path)
}

func openOnlyEntry(path string) (io.ReadCloser, error) {
	packed, err := zip.OpenReader(path)
	if err != nil {
		return nil, ErrTruncated
	}
	files := slices.DeleteFunc(slices.Clone(packed.File), func(f *zip.File) bool {
		return f.FileInfo().IsDir() || strings.HasPrefix(f.Name, "__MACOSX/")
	})
	var entry io.Reader
	if len(files) != 1 {
		err = fmt.Errorf("it is a zip file with %d files in it. Extract it, and upload only the snapshot", len(files))
	} else if entry, err = files[0].Open(); err != nil {
		err = fmt.Errorf("decompress it: %w", err)
	}
	if err != nil {
		return nil, errors.Join(err, packed.Close())
	}
	return struct {
		io.Reader
		io.Closer
	}{entry, packed}, nil
}

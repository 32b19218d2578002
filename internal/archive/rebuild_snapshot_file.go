package archive

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"strings"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/datadir/checksum"
)

// SnapshotFile describes an etcd snapshot file from any source.
type SnapshotFile struct {
	// Name is the object name.
	Name string
	// Revision is the last revision in the file.
	Revision int64
	// Copied reports whether the file was copied from a data directory, and so has no checksum.
	Copied bool
}

const copyAgain = "Upload it again from its source, or specify an older snapshot"

var errTruncated = errors.New("it is incomplete: an upload or a copy was interrupted. " + copyAgain)

// String describes the file as the source of restored keys.
func (s SnapshotFile) String() string {
	text := fmt.Sprintf("%s, revision %d", s.Name, s.Revision)
	if s.Copied {
		text += ". The keys were not checked: the file has no checksum, so it was probably copied from a data directory. " +
			"Its structure is intact, but keys may be missing or changed, and it lacks the last writes before the copy"
	}
	return text
}

// ReadSnapshot downloads and decompresses a snapshot file to a path, and describes it. If the file is not a snapshot,
// the error says what to do.
func ReadSnapshot(ctx context.Context, storage store.Store, name, path string) (SnapshotFile, error) {
	name = strings.Trim(name, "/")
	s := SnapshotFile{Name: name}
	object, err := storage.Open(ctx, name)
	if err == nil {
		err = unpackSnapshot(object, path)
	}
	if isMissing(err) {
		err = suggestLocation(ctx, storage, name, err)
	}
	if err == nil {
		s.Revision, s.Copied, err = checkSnapshot(path)
	}
	if err == nil && !s.Copied {
		err = datadir.RemoveSum(path)
	}
	if err != nil {
		return s, fmt.Errorf("the snapshot %s: %w", name, err)
	}
	return s, nil
}

// checkSnapshot reads a file as etcd would. It verifies the checksum or, without one, the whole structure.
func checkSnapshot(path string) (revision int64, copied bool, err error) {
	info, err := os.Stat(path)
	if err != nil {
		return 0, false, fmt.Errorf("inspect the file: %w", err)
	}
	size := info.Size()
	switch size % checksum.PageBytes {
	case sha256.Size:
		if _, err := verifyChecksum(path); err != nil {
			return 0, false, fmt.Errorf("%w. %s", err, copyAgain)
		}
	case 0:
		copied = true
	default:
		return 0, false, errTruncated
	}
	err = datadir.View(path, func(tx *bolt.Tx) error {
		if tx.Size() > size {
			return errTruncated
		}
		return nil
	})
	if errors.Is(err, errTruncated) {
		return 0, copied, errTruncated
	}
	if err == nil && copied {
		err = datadir.CheckDatabase(path)
	}
	var f Full
	if err == nil {
		f, err = describeDatabase(path)
	}
	if err != nil && copied {
		err = fmt.Errorf("%w. If it was copied while etcd was running, take a new one with etcdctl snapshot save, or "+
			"copy it after etcd has stopped", err)
	}
	return f.Revision, copied, err
}

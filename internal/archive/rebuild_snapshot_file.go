package archive

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/unpack"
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

// String describes the file as the source of restored keys.
func (s SnapshotFile) String() string {
	text := fmt.Sprintf("%s, revision %d", s.Name, s.Revision)
	if s.Copied {
		text += ". The keys were not checked: the file has no checksum, so it was probably copied from a data directory. " +
			"Its structure is intact, but keys may be missing or changed, and it lacks the last writes before the copy"
	}
	return text
}

// ReadSnapshot downloads and decompresses a snapshot file to a target, and describes it. If the file is not a snapshot,
// the error says what to do.
func ReadSnapshot(ctx context.Context, storage store.Store, name string, to unpack.Target) (SnapshotFile, error) {
	name = strings.Trim(name, "/")
	s := SnapshotFile{Name: name}
	object, err := storage.Open(ctx, name)
	if err == nil {
		err = unpack.Save(object, to)
	}
	if isMissing(err) {
		err = suggestLocation(ctx, storage, name, err)
	}
	if err == nil {
		s.Revision, s.Copied, err = CheckSnapshot(to.Path)
	}
	if err == nil && !s.Copied {
		err = datadir.RemoveSum(to.Path)
	}
	if err != nil {
		return s, fmt.Errorf("the snapshot %s: %w", name, err)
	}
	return s, nil
}

// CheckSnapshot reads an uncompressed file as etcd would. It verifies the checksum or, without one, the structure.
func CheckSnapshot(path string) (revision int64, copied bool, err error) {
	info, err := os.Stat(path)
	if err != nil {
		return 0, false, fmt.Errorf("inspect the file: %w", err)
	}
	size := info.Size()
	switch size % checksum.PageBytes {
	case sha256.Size:
		if _, err := verifyChecksum(path); err != nil {
			return 0, false, fmt.Errorf("%w. %s", err, unpack.CopyAgain)
		}
	case 0:
		copied = true
	default:
		return 0, false, unpack.ErrTruncated
	}
	err = datadir.View(path, func(tx *bolt.Tx) error {
		if tx.Size() > size {
			return unpack.ErrTruncated
		}
		return nil
	})
	if errors.Is(err, unpack.ErrTruncated) {
		return 0, copied, unpack.ErrTruncated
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

// isMissing reports whether the error may mean that the name is absent, or is a folder.
func isMissing(err error) bool {
	at, ofPath := errors.AsType[*fs.PathError](err)
	unreadable := ofPath && at.Op == "read"
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, unpack.ErrEmpty) || unreadable
}

// suggestLocation suggests what the user may have meant by a name that is not a file. Without a suggestion, it returns
// the error unchanged.
func suggestLocation(ctx context.Context, storage store.Store, name string, err error) error {
	below, listErr := storage.List(ctx, name+"/", nil)
	if listErr != nil {
		return err
	}
	has := func(part string) bool {
		return slices.ContainsFunc(below, func(o store.Object) bool { return strings.HasPrefix(o.Name, name+"/"+part) })
	}
	switch {
	case has("member/snap/db"):
		return fmt.Errorf("it is an etcd data directory. Specify its database file: %s/member/snap/db", name)
	case len(below) > 0:
		return fmt.Errorf("it is a folder. Specify a file in it, such as %s", below[len(below)-1].Name)
	}
	for _, rest, found := strings.Cut(name, "/"); found; _, rest, found = strings.Cut(rest, "/") {
		if same, listErr := storage.List(ctx, rest, nil); listErr == nil && len(same) > 0 && same[0].Name == rest {
			return fmt.Errorf("there is no such file. The path is relative to the store's prefix: use %s", rest)
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		return errors.New("there is no such file below the prefix of the store")
	}
	return err
}

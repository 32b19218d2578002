package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/klauspost/compress/zstd"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/datadir/checksum"
)

// TakeFull saves a snapshot of etcd to a file. The description is read from the file, because etcd can accept writes
// between any two calls. The snapshot is requested through from, so that the caller can choose the member.
func TakeFull(ctx context.Context, client *clientv3.Client, from clientv3.Maintenance, path string) (Full, error) {
	snapshot, err := from.SnapshotWithVersion(ctx)
	if err != nil {
		return Full{}, fmt.Errorf("take a snapshot: %w", err)
	}
	// The first part has arrived, so the copy has no later write, however long the rest takes.
	taken := clock.Now(ctx).UTC().Truncate(time.Millisecond)
	if err := saveFile(snapshot.Snapshot, path); err != nil {
		return Full{}, fmt.Errorf("take a snapshot: %w", err)
	}
	f, err := describeDatabase(path)
	if err != nil {
		return f, err
	}
	if f.Sum, err = verifyChecksum(path); err != nil {
		return f, err
	}
	f.Taken, f.Etcd = taken, snapshot.Version
	if f.Etcd == "" { // etcd 3.5 does not record it
		f.Etcd, err = releaseOf(ctx, client)
	}
	return f, err
}

func saveFile(from io.ReadCloser, path string) error {
	f, err := createPrivateFile(path)
	if err != nil {
		return errors.Join(err, from.Close())
	}
	_, err = io.Copy(f, from)
	return errors.Join(err, from.Close(), f.Close())
}

// createPrivateFile creates a file with the same mode as etcd's files, so that no other user can read the keys.
func createPrivateFile(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
}

// verifyChecksum checks a snapshot against its trailing checksum, and returns that in the form used in object names.
func verifyChecksum(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("check a snapshot: %w", err)
	}
	defer func() { _ = f.Close() }() // read-only, so the error is irrelevant
	sum := checksum.New()
	if _, err := io.Copy(sum, f); err != nil {
		return "", fmt.Errorf("check a snapshot: %w", err)
	}
	return sum.Verify()
}

// PushFull stores a full copy, and then its description, without which the copy is not recognized.
func PushFull(ctx context.Context, storage store.Store, f Full, path string) error {
	in, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("store a full copy: %w", err)
	}
	defer func() { _ = in.Close() }() // read-only, so the error is irrelevant
	out, pipe := io.Pipe()
	defer context.AfterFunc(ctx, func() { _ = pipe.CloseWithError(ctx.Err()) })() // a directory ignores the context
	go func() {
		zip, err := zstd.NewWriter(pipe, zstd.WithEncoderConcurrency(1))
		if err == nil {
			_, err = io.Copy(zip, in)
			err = errors.Join(err, zip.Close())
		}
		_ = pipe.CloseWithError(err) // returns no error
	}()
	err = storage.Create(ctx, f.Name(), out)
	if err = errors.Join(err, out.Close()); err != nil {
		return fmt.Errorf("store a full copy: %w", err)
	}
	return writeJSON(ctx, storage, f.descriptionName(), f)
}

// fetchFull downloads a full copy to a file and verifies it. The error is Damaged if the copy is unusable. A file that
// will be synced is flushed to disk early.
func fetchFull(ctx context.Context, storage store.Store, f Full, path string, early bool) error {
	object, err := storage.Open(ctx, f.Name())
	if err != nil {
		return classifyDamage(f.Name(), err)
	}
	from := &store.Tracked{Reader: object}
	defer func() { _ = object.Close() }() // what was read is checked below
	sum, err := unpackFull(from, path, early)
	if from.Err != nil {
		return classifyDamage(f.Name(), fmt.Errorf("read %s: %w", f.Name(), from.Err))
	}
	if _, ofFile := errors.AsType[*os.PathError](err); ofFile {
		return fmt.Errorf("download %s: %w", f.Name(), err)
	}
	if err == nil && sum != f.Sum {
		err = fmt.Errorf("its checksum is %s", sum)
	}
	if err == nil {
		err = f.checkDatabase(path)
	}
	if err != nil {
		return &Damaged{Object: f.Name(), Err: err}
	}
	return nil
}

// unpackFull writes a compressed snapshot to a file, and verifies its trailing checksum.
func unpackFull(from io.Reader, path string, early bool) (string, error) {
	zip, err := zstd.NewReader(from, zstd.IgnoreChecksum(true)) // the snapshot has its own checksum
	if err != nil {
		return "", fmt.Errorf("unpack: %w", err)
	}
	defer zip.Close()
	return datadir.SaveSnapshot(path, early, func(to io.Writer) error {
		_, err := io.Copy(to, zip)
		return err
	})
}

// checkDatabase checks that the database matches its description, because a restore is selected by the description.
func (f Full) checkDatabase(path string) error {
	has, err := describeDatabase(path)
	if err != nil {
		return err
	}
	if f.Size == 0 { // its description is lost
		if has.Authentication < f.Authentication {
			return errors.New("it has no description, and its users and roles are outdated")
		}
		f.Compacted, f.Authentication = has.Compacted, has.Authentication
	}
	if has.Revision != f.Revision || has.Compacted != f.Compacted || has.Authentication != f.Authentication {
		return fmt.Errorf("it has revision %d, compaction revision %d and auth revision %d, but its description says %d, "+
			"%d and %d",
			has.Revision, has.Compacted, has.Authentication, f.Revision, f.Compacted, f.Authentication)
	}
	return nil
}

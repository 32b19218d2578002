package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/unpack"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/datadir/checksum"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// upload receives the file of kubectl quorate restore --file on its standard input, and describes it as JSON.
func upload(ctx context.Context, fs *commandLine) error {
	volume := fs.String("volume", "", "directory to store the file in")
	name := fs.String("snapshot", "", "name of the file in that directory")
	work := fs.String("work", os.TempDir(), "working directory with space for a copy of the database")
	quota := fs.Int64("quota", 0, "size in bytes at which to stop unpacking (default: the free space)")
	if err := fs.Parse(fs.args); err != nil {
		return err
	}
	found, err := receiveSnapshot(ctx, os.Stdin, *volume, *name, *work, *quota)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(found)
}

// receiveSnapshot stores a file, and then reads it back as a restore does. Only a compressed file is copied.
func receiveSnapshot(
	ctx context.Context, content io.Reader, volume, name, work string, quota int64,
) (found contents.Upload, err error) {
	storage, err := store.NewDirectory(volume)
	if err != nil {
		return found, err
	}
	hash := sha256.New()
	if err := storage.Create(ctx, name, io.TeeReader(content, hash)); err != nil {
		return found, fmt.Errorf("store the file: %w", err)
	}
	file, database := archive.SnapshotFile{Name: name}, filepath.Join(volume, name)
	packed, err := unpack.Check(database)
	if err == nil && packed {
		database = filepath.Join(work, "new.db")
		file, err = archive.ReadSnapshot(ctx, storage, name, boundedTarget(database, quota))
	} else if err == nil {
		file.Revision, file.Copied, err = archive.CheckSnapshot(database)
	}
	if err != nil {
		return found, err
	}
	info, err := os.Stat(database)
	if err != nil {
		return found, fmt.Errorf("inspect the database: %w", err)
	}
	size := info.Size() - info.Size()%checksum.PageBytes // without the checksum
	found = contents.Upload{SHA256: hex.EncodeToString(hash.Sum(nil)), State: file.String(), Size: size}
	if found.Minor, err = archive.NeededMinor(database); err != nil {
		return found, err
	}
	err = datadir.View(database, func(tx *bolt.Tx) (err error) {
		found.Authentication, found.Managed = salvage.ReadAuthentication(tx)
		found.Users, err = salvage.CountUnmanagedUsers(tx)
		return err
	})
	return found, err
}

package main

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/archive/contents"
)

// snapshotWithUsers returns a snapshot of etcd 3.7 in which the operator has created root, and an administrator ann.
func snapshotWithUsers(t *testing.T) []byte {
	t.Helper()
	path := database(t, filepath.Join(t.TempDir(), "db"), "3.7.0", "3.7.0")
	db, err := bolt.Open(path, 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bolt.Tx) error {
		for _, entry := range [][3]string{
			{"auth", "authEnabled", "\x01"}, {"authUsers", "root"}, {"authRoles", "quorate:root"}, {"authUsers", "ann"},
		} {
			bucket, err := tx.CreateBucketIfNotExists([]byte(entry[0]))
			if err != nil {
				return err
			}
			if err := bucket.Put([]byte(entry[1]), []byte(entry[2])); err != nil {
				return err
			}
		}
		_, err := tx.CreateBucket([]byte("key"))
		return err
	})
	err = errors.Join(err, db.Close())
	content, readErr := os.ReadFile(path)
	if err := errors.Join(err, readErr); err != nil {
		t.Fatal(err)
	}
	sum := sha256.Sum256(content)
	return append(content, sum[:]...)
}

func receive(t *testing.T, content []byte, work string, quota int64) (found contents.Upload, volume string, err error) {
	t.Helper()
	volume = t.TempDir()
	found, err = receiveSnapshot(t.Context(), bytes.NewReader(content), volume, "demo.db", work, quota)
	return found, volume, err
}

func gzipped(t *testing.T, content []byte) []byte {
	t.Helper()
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	_, err := zip.Write(content)
	if err := errors.Join(err, zip.Close()); err != nil {
		t.Fatal(err)
	}
	return packed.Bytes()
}

func TestReceiveSnapshot_StoresAndDescribesTheFile(t *testing.T) {
	t.Parallel()
	snapshot := snapshotWithUsers(t)
	for name, content := range map[string][]byte{"a snapshot": snapshot, "gzip": gzipped(t, snapshot)} {
		work := t.TempDir()
		found, volume, err := receive(t, content, work, 0)
		if copies, err := os.ReadDir(work); err != nil || (len(copies) > 0) != (name == "gzip") {
			t.Errorf("%s: the working directory has %v, %v", name, copies, err)
		}
		want := contents.Upload{
			SHA256: fmt.Sprintf("%x", sha256.Sum256(content)), State: "demo.db, revision 1",
			Size: int64(len(snapshot) - sha256.Size), Minor: "3.7", Authentication: true, Managed: true, Users: 1,
		}
		if err != nil || found != want {
			t.Errorf("%s: got %+v and %v, want %+v", name, found, err, want)
		}
		if stored, err := os.ReadFile(filepath.Join(volume, "demo.db")); err != nil || !bytes.Equal(stored, content) {
			t.Errorf("%s: the volume does not have the file as it was sent (error: %v)", name, err)
		}
	}
}

func TestReceiveSnapshot_RefusesWhatARestoreWould(t *testing.T) {
	t.Parallel()
	snapshot := snapshotWithUsers(t)
	for want, content := range map[string][]byte{
		"it is incomplete":                   snapshot[:len(snapshot)-100],
		"it is not an etcd snapshot":         []byte("apiVersion: v1\n"),
		"exceeds 1.0 MiB, the largest quota": gzipped(t, append(snapshot, make([]byte, 2<<20)...)),
	} {
		if _, _, err := receive(t, content, t.TempDir(), 1<<20); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %q", err, want)
		}
	}
}

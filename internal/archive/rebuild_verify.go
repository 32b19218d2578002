package archive

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	bolt "go.etcd.io/bbolt"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/localetcd"
)

// Programs are the etcd binaries that restore a snapshot.
type Programs struct {
	Etcd, Etcdutl string
	// FirstPort is the first of three consecutive loopback ports.
	FirstPort int
}

// RestoreTest returns a test that restores a snapshot into a separate directory, starts etcd on it, and queries it.
func (p Programs) RestoreTest(work string) RestoreTest {
	return func(ctx context.Context, snapshot string, revision int64, keys int) (string, error) {
		dir := filepath.Join(work, "rehearsal")
		defer func() { _ = os.RemoveAll(dir) }() // the next test removes any leftover
		if err := os.RemoveAll(dir); err != nil {
			return "", fmt.Errorf("clean up after an earlier restore test: %w", err)
		}
		if err := localetcd.Run(ctx, p.Etcdutl, "snapshot", "restore", snapshot, "--data-dir="+dir); err != nil {
			return "", err
		}
		if err := disableAuth(filepath.Join(dir, "member", "snap", "db")); err != nil {
			return "", err
		}
		server := localetcd.Server{Program: p.Etcd, Dir: dir, FirstPort: p.FirstPort}
		version := ""
		err := server.Serve(ctx, func(ctx context.Context) (err error) {
			version, err = checkServedData(ctx, server.ClientURL(), revision, keys)
			return err
		})
		return version, err
	}
}

// disableAuth disables authentication in a database that only a restore test uses, because the test has no password or
// certificate.
func disableAuth(path string) error {
	err := datadir.Change(path, func(tx *bolt.Tx) error {
		auth := tx.Bucket([]byte(datadir.AuthBucket))
		if auth == nil || auth.Get([]byte(datadir.AuthEnabledKey)) == nil {
			return nil
		}
		return auth.Put([]byte(datadir.AuthEnabledKey), []byte{0})
	})
	if err != nil {
		return fmt.Errorf("disable authentication for the restore test: %w", err)
	}
	return nil
}

// checkServedData verifies a server's revision and number of keys, and returns its version.
func checkServedData(ctx context.Context, url string, revision int64, keys int) (version string, err error) {
	c, err := clientv3.New(clientv3.Config{Endpoints: []string{url}, Logger: zap.NewNop()})
	if err != nil {
		return "", fmt.Errorf("query the restored etcd: %w", err)
	}
	defer func() { _ = c.Close() }() // read-only, so the error is irrelevant
	r, err := c.Get(ctx, "\x00", clientv3.WithFromKey(), clientv3.WithCountOnly())
	if err != nil {
		return "", fmt.Errorf("query the restored etcd: %w", err)
	}
	if r.Count != int64(keys) || r.Header.Revision != revision {
		return "", fmt.Errorf("the restored etcd has %d keys at revision %d, want %d at revision %d", r.Count,
			r.Header.Revision, keys, revision)
	}
	status, err := c.Status(ctx, url)
	if err != nil {
		return "", fmt.Errorf("query the restored etcd: %w", err)
	}
	return status.Version, nil
}

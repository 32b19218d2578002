//go:build integration

package salvage_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/test/scope"
)

// etcdutl gets the database without its keys. The result must equal its restore of the whole database.
func TestRestore_MatchesEtcdutl(t *testing.T) {
	const bump = 1 << 60 // ahead of the clock, so it is used as it is
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			w := newWorld(t, minor)
			w.start("a")
			w.write("a", 100)
			w.commit("a")
			w.Kill("a")
			content, err := os.ReadFile(datadir.Database(filepath.Join(w.Dir, "a")))
			w.must(err)
			database := filepath.Join(w.Dir, "whole.db")
			w.must(os.WriteFile(database, content, 0o600))
			digest, err := datadir.Digest(database)
			w.must(err)

			job := salvage.Job{
				Work: filepath.Join(w.Dir, "work"), Target: filepath.Join(w.Dir, "ours"), NewName: "m",
				NewPeerURL: "http://127.0.0.1:2380", NewToken: "restored", Etcdutl: filepath.Join(w.Programs, "etcdutl"),
				Fill: func(_ context.Context, near string) (salvage.Data, error) {
					path := filepath.Join(near, "new.db")
					return salvage.Data{Database: path, Bump: bump, Digest: digest}, os.WriteFile(path, content, 0o600)
				},
			}
			w.salvage(job)
			theirs := filepath.Join(w.Dir, "theirs")
			out, err := exec.Command(job.Etcdutl, "snapshot", "restore", database, "--skip-hash-check", "--data-dir="+theirs,
				"--name=m", "--initial-cluster=m="+job.NewPeerURL, "--initial-advertise-peer-urls="+job.NewPeerURL,
				"--initial-cluster-token="+job.NewToken, fmt.Sprint("--bump-revision=", bump), "--mark-compacted").CombinedOutput()
			if err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
			if diff := cmp.Diff(w.records(theirs), w.records(job.Target)); diff != "" {
				t.Error(diff)
			}

			digest.Keys++
			job.Work, job.Target = filepath.Join(w.Dir, "more"), filepath.Join(w.Dir, "other")
			if _, err := salvage.Run(w.ctx(), job); err == nil || !strings.Contains(err.Error(), "differs from the source") {
				t.Errorf("a key is missing, and the error is %v", err)
			}
		})
	}
}

// The keys of restored data keep their old revisions. A cluster that got far ahead of the clock could be overtaken by none
// that is later restored from an older backup.
func TestRestore_RevisionStaysNearTheClock(t *testing.T) {
	w := newWorld(t, scope.EtcdMinors()[0])
	w.start("a")
	w.write("a", 10)
	w.commit("a")
	w.Kill("a")
	restore := func(from, to string) (r datadir.Revisions) {
		content, err := os.ReadFile(datadir.Database(filepath.Join(w.Dir, from)))
		w.must(err)
		w.salvage(salvage.Job{
			Work: filepath.Join(w.Dir, "work-"+to), Target: filepath.Join(w.Dir, to), NewName: "m",
			NewPeerURL: "http://127.0.0.1:2380", NewToken: to, Etcdutl: filepath.Join(w.Programs, "etcdutl"),
			Fill: func(_ context.Context, near string) (data salvage.Data, err error) {
				data = salvage.Data{Database: filepath.Join(near, "new.db"), Bump: salvage.RevisionBump}
				w.must(os.WriteFile(data.Database, content, 0o600))
				data.Digest, err = datadir.Digest(data.Database)
				return data, err
			},
		})
		w.must(datadir.View(datadir.Database(filepath.Join(w.Dir, to)), func(tx *bolt.Tx) (err error) {
			r, err = datadir.ReadRevisions(tx)
			return err
		}))
		return r
	}
	first, second := restore("a", "b").Current, restore("b", "c").Current
	if second <= first || second > first+2*salvage.RevisionBump {
		t.Errorf("the first restore begins at revision %d, and a restore of its data at %d", first, second)
	}
}

// records returns the whole database of a data directory, by bucket and key.
func (w *world) records(dir string) map[string]string {
	w.t.Helper()
	found := map[string]string{}
	w.must(datadir.View(datadir.Database(dir), func(tx *bolt.Tx) error {
		return tx.ForEach(func(name []byte, bucket *bolt.Bucket) error {
			found[string(name)] = "a bucket"
			return bucket.ForEach(func(key, value []byte) error {
				found[fmt.Sprintf("%s %x", name, key)] = string(value)
				return nil
			})
		})
	}))
	return found
}

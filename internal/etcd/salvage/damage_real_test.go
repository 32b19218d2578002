//go:build integration

package salvage_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/test/scope"
)

// page is bbolt's page size.
const page = 4096

func TestInspect_ReportsDamage(t *testing.T) {
	w := newWorld(t, "3.6")
	w.start("a")
	w.write("a", 200)
	w.commit("a")
	w.Kill("a")
	db, log := filepath.Join("member", "snap", "db"), filepath.Join("member", "wal", "0000000000000000-0000000000000000.wal")
	tests := map[string]struct {
		damage  func(dir string) error
		problem string
	}{
		"intact data": {func(string) error { return nil }, ""},
		"a database that was cut short": {
			func(dir string) error { return os.Truncate(filepath.Join(dir, db), 3*page) }, "its database",
		},
		"a database without its first pages": {
			func(dir string) error { return blank(filepath.Join(dir, db), 0, 2*page) }, "its database",
		},
		"a database whose other pages are gone": {
			func(dir string) error { return blank(filepath.Join(dir, db), 2*page, 40*page) }, "its database",
		},
		"a log that was cut short": {
			func(dir string) error { return blank(filepath.Join(dir, log), 4*page, 1<<20) }, "its write-ahead log ends with entry ",
		},
		"a log that was changed": {
			func(dir string) error {
				return blank(filepath.Join(dir, log), offset(t, filepath.Join(dir, log), "key-100"), 3)
			},
			"crc mismatch",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "data")
			w.must(datadir.Copy(filepath.Join(w.Dir, "a"), dir))
			w.must(test.damage(dir))
			r, err := datadir.Inspect(dir)
			w.must(err)
			if !strings.Contains(r.Problem, test.problem) || test.problem == "" && r.Problem != "" {
				t.Errorf("the problem is %q, want %q", r.Problem, test.problem)
			}
		})
	}
}

// What docs/operate/copy-data.md advises where only the log is damaged.
func TestManualRestore_DamagedLog(t *testing.T) {
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			w := newWorld(t, minor)
			w.start("a")
			acked := w.write("a", 20)
			w.commit("a")
			w.Kill("a")
			w.must(os.RemoveAll(filepath.Join(w.Dir, "a", "member", "wal")))
			restored := filepath.Join(w.Dir, "restored")
			out, err := exec.Command(filepath.Join(w.Programs, "etcdutl"), "snapshot", "restore",
				filepath.Join(w.Dir, "a", "member", "snap", "db"), "--skip-hash-check", "--data-dir", restored,
				"--bump-revision=1000000000", "--mark-compacted").CombinedOutput()
			if err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			w.startRestored(salvage.Job{Target: restored})
			w.has(acked)
		})
	}
}

// blank writes zeros over a part of the file.
func blank(path string, from, length int64) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(make([]byte, length), from)
	if err != nil {
		return err
	}
	return f.Close()
}

// offset at which the file has the text.
func offset(t *testing.T, path, text string) int64 {
	t.Helper()
	content, err := os.ReadFile(path)
	at := bytes.Index(content, []byte(text))
	if err != nil || at < 0 {
		t.Fatalf("%q is not in %s: %v", text, path, err)
	}
	return int64(at)
}

// killedEtcd saves nothing by itself, and on SIGTERM exits as an etcd does that has not installed its handler yet.
const killedEtcd = `#!/bin/bash
%s "$@" --backend-batch-interval=1h &
trap 'kill -KILL $!; wait; trap - TERM; kill -TERM $$' TERM
wait
`

func TestSalvage_FailsUnlessTheWholeLogIsSaved(t *testing.T) {
	w := newWorld(t, "3.6")
	w.voters = 1
	w.Start("a", w.InitialCluster("a"), "--backend-batch-interval=1h")
	keys := w.write("a", 1)
	w.Kill("a")
	job := w.job("a")
	killed := job
	killed.Etcd = filepath.Join(t.TempDir(), "etcd")
	w.must(os.WriteFile(killed.Etcd, fmt.Appendf(nil, killedEtcd, job.Etcd), 0o700))
	if _, err := salvage.Run(w.ctx(), killed); err == nil || !strings.Contains(err.Error(), "of the log's") {
		t.Fatalf("the error is %v, want that entries are missing", err)
	}
	w.salvage(job)
	w.startRestored(job)
	w.has(keys)
}

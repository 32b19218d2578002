//go:build integration

package salvage_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/test/scope"
)

func TestInspect_ReportsDamage(t *testing.T) {
	w := newWorld(t, scope.EtcdMinor())
	w.start("a")
	w.write("a", 200)
	w.commit("a")
	w.Kill("a")
	intact := w.readImage("a")
	changeLast := func(file []byte, text string) { file[bytes.LastIndex(file, []byte(text))]++ }
	tests := map[string]struct {
		damage              func(image)
		problem, incomplete string
	}{
		"intact data":                        {damage: func(image) {}},
		"a database that was cut short":      {damage: func(m image) { m[dbFile] = m[dbFile][:3*page] }, problem: "the file has"},
		"a database without its first pages": {damage: func(m image) { clear(m[dbFile][:2*page]) }, problem: "invalid"},
		"a database without its other pages": {damage: func(m image) { clear(m[dbFile][2*page:]) }, problem: "overwritten"},
		"no database":                        {damage: func(m image) { delete(m, dbFile) }, problem: "is missing"},
		"a changed value": {
			damage:  func(m image) { m[dbFile] = bytes.ReplaceAll(m[dbFile], []byte("*\x07key-100"), []byte("*\x07changed")) },
			problem: "does not match entry",
		},
		"no applied index": {
			damage: func(m image) {
				m[dbFile] = bytes.ReplaceAll(m[dbFile], []byte("consistent_index"), []byte("consistent_\x00\x00\x00\x00\x00"))
			},
			problem: "does not record",
		},
		"no log":                   {damage: func(m image) { delete(m, walFile) }, incomplete: "is missing"},
		"a log that was cut short": {damage: func(m image) { clear(m[walFile][2*page:]) }, incomplete: "ends with entry"},
		"a log that was changed":   {damage: func(m image) { changeLast(m[walFile], "key-100") }, incomplete: "is damaged"},
	}
	says := func(got, want string) bool { return strings.Contains(got, want) && (got == "") == (want == "") }
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			files := intact.clone()
			tt.damage(files)
			r := w.inspect(w.writeImage(files))
			if !says(r.Problem, tt.problem) || !says(r.Incomplete, tt.incomplete) || tt.problem == "" && r.Keys != 200 {
				t.Errorf("the report is %+v, want the problem %q, or 200 keys and %q", r, tt.problem, tt.incomplete)
			}
			if got := check(r); got.Verified != (tt.problem+tt.incomplete == "") {
				t.Errorf("the data is %s", got)
			}
		})
	}
	if r := w.inspect(filepath.Join(t.TempDir(), "data")); !r.Empty {
		t.Errorf("a new volume has the report %+v", r)
	}
}

func TestSalvage_DatabaseWithoutLog(t *testing.T) {
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			w := newWorld(t, minor)
			w.start("a")
			acked := w.write("a", 20)
			w.commit("a")
			w.Kill("a")
			job := w.job("a")
			w.must(os.RemoveAll(filepath.Join(job.Source, "member", "wal")))
			if r := w.salvage(w.manualJob(job.Source)); r.Checked != "not checked" || r.Incomplete == "" {
				t.Errorf("a manual salvage reports %+v", r)
			}
			r := w.inspect(job.Source)
			job.LastTerm, job.LastIndex = r.LastTerm, r.LastIndex
			w.salvage(job)
			w.startRestored(job)
			w.has(acked)
		})
	}
}

// The log has several files, of which the oldest were purged, and the database lacks the last writes.
func TestSalvage_PurgedLog(t *testing.T) {
	w := newWorld(t, scope.EtcdMinor())
	w.voters = 1
	w.Start("a", w.InitialCluster("a"), "--unsafe-no-fsync", "--snapshot-count=20")
	for c, i := w.Client("a"), 0; i < 130; i++ {
		_, err := c.Delete(w.ctx(), strings.Repeat("x", 1<<20))
		w.must(err)
		_, err = c.Put(w.ctx(), "key-000", "old")
		w.must(err)
	}
	w.Start("a", "--backend-batch-interval=1h")
	keys := append(w.write("a", 3), "last")
	_, err := w.Client("a").Put(w.ctx(), "last", "last")
	w.must(err)
	w.Kill("a")
	w.must(os.Remove(filepath.Join(w.Dir, "a", walFile)))
	if got := check(w.inspectRunning("a")); got.Verified || got.UncheckedTo < 50 || got.UncheckedTo > 70 {
		t.Errorf("the data %s, want the first file's 62 writes to be unchecked", got)
	}
	job := w.job("a")
	w.salvage(job)
	w.startRestored(job)
	w.has(keys)
}

func TestSalvage_MarkerIsBoundToInputAndOutput(t *testing.T) {
	w := newWorld(t, scope.EtcdMinor())
	w.start("a")
	keys := w.write("a", 3)
	w.Kill("a")
	job := w.job("a")
	refuses := func(job salvage.Job, text string) {
		t.Helper()
		job.Work = t.TempDir()
		if _, err := salvage.Run(w.ctx(), job); !salvage.Refused(err) || !strings.Contains(err.Error(), text) {
			t.Errorf("the error is %v, want a refusal with %q", err, text)
		}
	}
	report := w.salvage(job)
	other := job
	other.Expect += "0"
	refuses(other, "belongs to another")

	const released = `{"quorumLossID":%q,"digest":{"revision":4,"keys":3,"hash":%q}}`
	w.must(os.WriteFile(job.Target+".salvaged", fmt.Appendf(nil, released, job.QuorumLossID, report.Digest.Hash), 0o600))
	if again := w.salvage(other); again != report {
		t.Errorf("with the marker of an earlier release, the report is %+v, want %+v", again, report)
	}

	w.must(os.RemoveAll(job.Target))
	w.salvage(job)
	w.startRestored(job)
	w.has(keys)
	w.write("new", 5)
	w.commit("new")
	w.Kill("new")
	refuses(job, "check the result of an earlier attempt")
}

func TestManualSalvage_WorksOrFails(t *testing.T) {
	w := newWorld(t, scope.EtcdMinor())
	w.start("a")
	w.write("a", 3)
	w.learn("b", "a")
	w.Kill("b")
	w.write("a", 6)
	w.commit("a")
	w.Kill("a")
	newer, older := filepath.Join(w.Dir, "a"), filepath.Join(w.Dir, "b")
	changed := w.writeImage(image{dbFile: bytes.ReplaceAll(w.readImage("a")[dbFile], []byte("*\x07key-001"), []byte("*\x07changed"))})
	job := w.manualJob(older)
	fails := func(text, source string, witnesses ...string) {
		t.Helper()
		job := job
		job.Source, job.Witnesses = source, witnesses
		if _, err := salvage.Run(w.ctx(), job); err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("the error is %v, want %q", err, text)
		}
	}
	w.salvage(job)
	fails("exists", newer)
	w.must(os.RemoveAll(job.Target))
	fails("no etcd data", newer+"-misspelled")
	fails("use that as the source", older, newer)
	fails("contradicted by "+newer, changed, newer)
	fails("not independent", changed, changed+"/")
	fails("it has no etcd data", newer, older+"-misspelled")
	stranger := newWorld(t, scope.EtcdMinor())
	stranger.start("c")
	stranger.write("c", 6)
	stranger.commit("c")
	stranger.Kill("c")
	fails("another cluster", newer, filepath.Join(stranger.Dir, "c"))
	job.Source = newer
	if r := w.salvage(job); r.Digest.Keys != 6 {
		t.Errorf("the second salvage reports %+v, want 6 keys", r)
	}
}

func TestSalvage_RejectedTransactionStaysRejected(t *testing.T) {
	w := newWorld(t, "3.6") // 3.7 does not have the bug
	w.voters = 1
	w.Start("a", w.InitialCluster("a"), "--backend-batch-interval=1h")
	keys := w.write("a", 1)
	_, err := w.Client("a").Txn(w.ctx()).Then(clientv3.OpPut("rejected", ""), clientv3.OpGet("k", clientv3.WithRev(99))).Commit()
	if err == nil {
		t.Fatal("a read of a future revision succeeded")
	}
	w.recovered("a")
	w.has(keys)

	w.Start("a")
	if r, err := w.Client("a").Get(w.ctx(), "rejected"); err != nil || r.Count != 1 {
		t.Errorf("etcd's own replay yields %v, %v: if it is fixed, update docs/develop/etcd-behavior.md", r, err)
	}
}

// lingeringEtcd stays up after SIGTERM until short leases have expired.
const lingeringEtcd = `#!/bin/bash
%s "$@" &
trap 'sleep 4; kill $!; wait; exit 0' TERM
wait
`

func TestInspect_NoLeaseExpiresDuringReplay(t *testing.T) {
	w := newWorld(t, scope.EtcdMinor())
	w.start("a")
	c := w.Client("a")
	lease, err := c.Grant(w.ctx(), 2)
	w.must(err)
	_, err = c.Put(w.ctx(), "lock", "", clientv3.WithLease(lease.ID))
	w.must(err)
	w.Kill("a")
	job := w.manualJob(filepath.Join(w.Dir, "a"))
	script := fmt.Appendf(nil, lingeringEtcd, job.Etcd)
	job.Etcd = filepath.Join(t.TempDir(), "etcd")
	w.must(os.WriteFile(job.Etcd, script, 0o700))
	if r, err := salvage.Inspect(w.ctx(), job); err != nil || r.Leased != 1 {
		t.Errorf("the report is %+v, %v, want the leased key", r, err)
	}
}

// killedEtcd saves nothing by itself, and on SIGTERM exits as an etcd does that has not installed its handler yet.
const killedEtcd = `#!/bin/bash
%s "$@" --backend-batch-interval=1h &
trap 'kill -KILL $!; wait; trap - TERM; kill -TERM $$' TERM
wait
`

func TestSalvage_FailsUnlessTheWholeLogIsSaved(t *testing.T) {
	w := newWorld(t, scope.EtcdMinor())
	w.voters = 1
	w.Start("a", w.InitialCluster("a"), "--backend-batch-interval=1h")
	keys := append(w.write("a", 1), "last")
	_, err := w.Client("a").Put(w.ctx(), "last", "last")
	w.must(err)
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

func TestSalvage_KeepsAnotherMembersDataOnAReusedVolume(t *testing.T) {
	w := newWorld(t, scope.EtcdMinor())
	w.start("a")
	w.write("a", 3)
	w.Kill("a")
	job := w.job("a")
	w.must(os.CopyFS(job.Target, os.DirFS(w.Member("a").Dir)))
	if _, err := salvage.Run(w.ctx(), job); err == nil || !strings.Contains(err.Error(), "holds the data of member") {
		t.Errorf("the error is %v, want one that names the other member", err)
	}
	_, err := os.Stat(job.Target + "/member/snap/db")
	w.must(err)
}

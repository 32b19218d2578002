//go:build integration

package salvage_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/test/scope"
)

// These tests need the etcd binaries in $QUORATE_CACHE (~/.cache/quorate), one directory per version.

func TestSalvage_KeepsUncommittedEntries(t *testing.T) {
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			w, acked := survivor(t, minor)
			before := w.inspectRunning("a")
			w.Kill("a")
			job := w.job("a")
			report := w.salvage(job)
			if before.LastIndex != job.LastIndex || before.LastTerm != job.LastTerm {
				t.Errorf("the log ends at %d/%d while etcd runs, but at %d/%d after it stopped",
					before.LastTerm, before.LastIndex, job.LastTerm, job.LastIndex)
			}
			if before.Uncommitted != 1 || before.Content() != job.Expect {
				t.Errorf("while etcd runs, the report is %+v, want one uncommitted revision and %s", before, job.Expect)
			}
			if want := len(acked) + 1; report.Digest.Keys != want {
				t.Errorf("%d keys were salvaged, want %d", report.Digest.Keys, want)
			}
			if again := w.salvage(job); again != report {
				t.Errorf("a second run reports %+v, want %+v", again, report)
			}
			w.startRestored(job)
			w.has(append(acked, "unconfirmed"))
		})
	}
}

// What docs/operate/copy-data.md advises for members that do not respond.
func TestManualSalvage_KeepsUncommittedEntries(t *testing.T) {
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			w, acked := survivor(t, minor)
			w.Kill("a")
			job := w.manualJob(filepath.Join(w.Dir, "a"))
			job.Witnesses = []string{filepath.Join(w.Dir, "b")}
			if r := w.salvage(job); r.Checked != "verified against "+job.Witnesses[0]+" and "+podresult.OwnLog {
				t.Errorf("the data is %q, want both witnesses", r.Checked)
			}
			again := job
			again.Target = job.Source
			if _, err := salvage.Run(t.Context(), again); err == nil {
				t.Error("a directory that exists is overwritten")
			}
			w.startRestored(job)
			w.has(append(acked, "unconfirmed"))
		})
	}
}

// survivor leaves member a alone of three, with an uncommitted log entry that the others might have acknowledged. A
// leader without a quorum soon steps down, on a slow machine before the write. Then the setup is retried.
func survivor(t *testing.T, minor string) (w *world, acked []string) {
	t.Helper()
	for range 10 {
		w = newWorld(t, minor)
		w.start("a", "b", "c")
		acked = w.write("a", 100)
		w.lead("a")
		w.Kill("b", "c")
		if w.writeWithoutQuorum("a", "unconfirmed") {
			return w, acked
		}
		w.Kill("a")
	}
	t.Fatal("nothing in the log is uncommitted")
	return nil, nil
}

func TestSalvage_Learner(t *testing.T) {
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			w := newWorld(t, minor)
			w.start("a")
			acked := w.write("a", 100)
			w.learn("b", "a")
			w.Kill("a", "b")
			job := w.job("b")
			w.salvage(job)
			w.startRestored(job)
			w.has(acked)
		})
	}
}

func TestSalvage_RestartsAfterInterruption(t *testing.T) {
	w := newWorld(t, scope.EtcdMinor())
	w.start("a", "b", "c")
	acked := w.write("a", 10)
	w.Kill("a", "b", "c")
	job := w.job("b")
	for _, left := range []string{job.Target, job.Target + ".half", filepath.Join(job.Work, "data")} {
		w.must(os.MkdirAll(filepath.Join(left, "member", "wal"), 0o700))
	}
	w.salvage(job)
	w.startRestored(job)
	w.has(acked)
}

func TestSalvage_RefusesLogWithoutConsent(t *testing.T) {
	w := newWorld(t, scope.EtcdMinor())
	w.start("a", "b", "c")
	w.write("a", 10)
	w.Kill("a", "b", "c")
	tests := map[string]func(*salvage.Job){
		"changed after its inspection":           func(j *salvage.Job) { j.Expect += "0" },
		"ends with":                              func(j *salvage.Job) { j.LastIndex-- },
		"belongs to member":                      func(j *salvage.Job) { j.MemberID++ },
		"belongs to another recovery or restore": func(j *salvage.Job) { w.must(os.WriteFile(j.Target+".salvaged", []byte("{}"), 0o600)) },
		"the restored data has member ":          func(j *salvage.Job) { j.NewMemberID++ },
	}
	for problem, change := range tests {
		job := w.job("b")
		change(&job)
		_, err := salvage.Run(t.Context(), job)
		if err == nil || !strings.Contains(err.Error(), problem) {
			t.Errorf("the error is %v, want one that says %q", err, problem)
		}
		if _, err := os.Stat(job.Target); err == nil {
			t.Errorf("%q: the target was created despite the error", problem)
		}
	}
}

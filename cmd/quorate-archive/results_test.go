package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/operator/backups"
)

// exited is the Pod as the kubelet reports it after the program has exited.
func exited(code int, message string) *corev1.Pod {
	return &corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{
		Name:  jobs.ArchiveContainer,
		State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: int32(code), Message: message}},
	}}}}
}

func TestResults_RefusedRestoreNamesItsFallback(t *testing.T) {
	t.Parallel()
	const lineage = "20260101-120000-ab12cd34"
	storage, err := store.NewDirectory(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if err := archive.WriteLineage(t.Context(), storage, archive.Lineage{ID: lineage, Created: time.Now(), Cluster: 1}); err != nil {
		t.Fatal(err)
	}
	full := archive.Full{Revision: 7, Sum: "a"}
	if err := storage.Create(t.Context(), lineage+"/"+full.Name(), strings.NewReader("x")); err != nil {
		t.Fatal(err)
	}
	o := fillOptions{target: archive.Target{Revision: 9}}
	_, err = o.fillFrom(t.Context(), storage, t.TempDir(), t.TempDir(), 0)
	if err == nil {
		t.Fatal("revision 9 was restored")
	}
	message := restoreError(err).Error()
	// Never change this text: operators of other releases read and write it.
	if want := err.Error() + "\nfallback: " + `{"lineage":"20260101-120000-ab12cd34","revision":7}`; message != want {
		t.Errorf("the termination message is %q, want %q", message, want)
	}
	seed := jobs.ParseSeedPod(exited(exitCode([]string{"restore-member"}, err), message))
	want := &v1alpha1.RestoreTarget{Lineage: new(lineage), Revision: new(int64(7))}
	if !seed.Refused || seed.Failure != err.Error() || !cmp.Equal(want, seed.Fallback) {
		t.Errorf("the operator reads %+v, with the fallback %+v", seed, seed.Fallback)
	}
}

func TestResults_FailedRunNamesItsCause(t *testing.T) {
	t.Parallel()
	err := fmt.Errorf("lineage a: %w", store.ErrCredentials)
	log := "3 segments merged\n" + failureOf(err).LogLine() + "\n"
	if want := "3 segments merged\nquorate-archive: lineage a: the store rejected the credentials\n"; log != want {
		t.Errorf("the log is %q, want %q", log, want)
	}
	got := backups.LastFailure(exited(exitCode([]string{"keep"}, err), log))
	if got == nil || got.Message != err.Error() || got.Fault != report.FaultRefused {
		t.Errorf("the operator reads %+v", got)
	}
}

func TestResults_SnapshotKeepsItsJSON(t *testing.T) {
	t.Parallel()
	const message = `{"damaged":1,"lineage":"l","revision":7,"time":"2026-01-31T12:00:00Z","size":8192,"etcd":"3.6.16",` +
		`"from":"2026-01-01T00:00:00Z","bytes":100,"keyIDs":["a"],"rivalry":{"cluster":1},"problem":"no room"}`
	made, _, _ := backups.Outcome(exited(1, message))
	if again, err := json.Marshal(made); err != nil || string(again) != message {
		t.Errorf("it is written as %s (%v)", again, err)
	}
}

func TestResults_RestoreTestReportsLostBackups(t *testing.T) {
	t.Parallel()
	storage, err := store.NewDirectory(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	k := keeper{kept: archive.KeptBackups{IDs: []string{"a", "b"}}}
	checked, err := k.keepAndCheck(t.Context(), storage)
	// Never change this text: operators of other releases read it.
	const message = `{"namedBackups":{"missing":3,"locked":0}}`
	if encoded, _ := json.Marshal(checked); string(encoded) != message {
		t.Errorf("an empty folder gives %s (%v)", encoded, err)
	}
	pod := exited(1, message+"\n"+failureOf(archive.ErrNoKey).LogLine())
	var read report.Checked
	if err := podresult.Read(pod).Decode(&read); err != nil || read.NamedBackups.Missing.Int64() != 3 {
		t.Errorf("after a failed test, the operator reads %+v (%v)", read, err)
	}
	if got := backups.LastFailure(pod); got.Message != archive.ErrNoKey.Error() {
		t.Errorf("the operator reads the failure %+v", got)
	}
}

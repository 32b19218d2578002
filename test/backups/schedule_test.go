package backups

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

// freezeNextJob runs the world until the CronJob has started a Job that never ends.
func (w *world) freezeNextJob() {
	for last := w.lastRun; w.lastRun.Equal(last); {
		w.frozenJob = keeper().Name + "-" + strconv.FormatInt(w.now.Add(tick).Unix(), 10)
		w.run(1)
	}
}

func (w *world) deleteHungJob(text string) {
	w.t.Helper()
	w.remove(&batchv1.Job{ObjectMeta: named(w.between(`kubectl -n shop delete job ([a-z0-9-]+)`, text))})
}

func TestSnapshots_HungJobIsNamed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.schedule("@hourly")
	w.archiving().freezeNextJob()
	follow(w, advice.Follows(t, reasons.DeleteHungJob), etcdArchive, w.deleteHungJob)
}

func TestSnapshots_ContinueBesideHungJob(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.schedule("@hourly")
	w.archiving()
	for range 2 { // and again after the first one was deleted
		w.freezeNextJob()
		s := w.storageAt(place{container: "PVC store"})
		before := len(s.copies)
		w.run(int((4*time.Hour + 10*time.Minute) / tick))
		ready := w.condition(v1alpha1.ConditionReady)
		if taken := len(s.copies) - before; taken != 4 || ready.Status != metav1.ConditionTrue || !w.has(w.lastScheduledJob()) {
			t.Fatalf("in four hours, %d snapshots were taken, and Ready is %+v", taken, ready)
		}
		t.Log(ready.Message)
		w.deleteHungJob(ready.Message)
		w.run(3)
		if ready = w.condition(v1alpha1.ConditionReady); strings.Contains(ready.Message, "Job") || len(s.lineages) != 1 {
			t.Errorf("with %d lineages, Ready is %+v", len(s.lineages), ready)
		}
	}
}

func TestSnapshots_LateJobHangsToo(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.schedule("@hourly")
	w.archiving().freezeNextJob()
	w.hangs = true
	for _, step := range []struct {
		after time.Duration
		want  int
	}{{110 * time.Minute, 1}, {20 * time.Minute, 2}, {2 * time.Hour, 2}} {
		w.run(int(step.after / tick))
		late := slices.DeleteFunc(w.runs(), func(j batchv1.Job) bool { return !strings.Contains(j.Name, "-late-") })
		if len(late) != step.want {
			t.Fatalf("at %s, the operator has started %d Jobs, want %d", w.now, len(late), step.want)
		}
	}
}

func TestSnapshots_IntervalIgnored(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for _, tt := range []struct {
		interval  time.Duration
		snapshots bool
		noticed   bool
	}{{5 * time.Minute, false, false}, {5 * time.Minute, true, true}, {10 * time.Second, true, false}} {
		edit(w, etcdArchive(), func(a *v1alpha1.EtcdArchive) { a.Spec.Interval = &metav1.Duration{Duration: tt.interval} })
		if tt.snapshots {
			w.schedule("@daily")
		}
		got := w.archiving().condition(v1alpha1.ConditionActionRequired)
		if strings.Contains(got.Message, reasons.IntervalIgnored.Reason) != tt.noticed || got.Status != metav1.ConditionFalse {
			t.Errorf("with %+v, ActionRequired is %+v", tt, got)
		}
	}
}

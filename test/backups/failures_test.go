package backups

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// runs are the Jobs of restore tests and snapshots.
func (w *world) runs() []batchv1.Job {
	var all batchv1.JobList
	w.must(w.List(w.t.Context(), &all))
	return all.Items
}

func (w *world) failedRuns() (count int) {
	for _, job := range w.runs() {
		if len(job.Status.Conditions) > 0 && job.Status.Conditions[0].Type == batchv1.JobFailed {
			count++
		}
	}
	return count
}

// removeNode deletes the Pods of all Jobs. It counts one that still runs as a failed attempt, as Kubernetes does.
func (w *world) removeNode() {
	for _, job := range w.runs() {
		var pods corev1.PodList
		w.must(w.List(w.t.Context(), &pods))
		for _, pod := range pods.Items {
			if !metav1.IsControlledBy(&pod, &job) {
				continue
			}
			w.remove(&pod)
			if pod.Status.Phase == corev1.PodRunning {
				job.Status.Failed++
			}
		}
		if job.Status.Failed > *job.Spec.BackoffLimit && len(job.Status.Conditions) == 0 {
			w.failJob(&job, batchv1.JobReasonBackoffLimitExceeded)
		}
		w.must(w.Status().Update(w.t.Context(), &job))
	}
}

func (w *world) failJob(job *batchv1.Job, reason string) {
	job.Status.Conditions = []batchv1.JobCondition{{
		Type: batchv1.JobFailed, Status: corev1.ConditionTrue, Reason: reason, LastTransitionTime: metav1.NewTime(w.now),
	}}
}

func (w *world) archive() *v1alpha1.EtcdArchive {
	a := etcdArchive()
	w.has(a)
	return a
}

// bothModes runs a test with restore tests and with snapshots. The condition is the one that their failure turns false.
func bothModes(t *testing.T, test func(w *world, condition string)) {
	t.Helper()
	for _, condition := range []string{v1alpha1.ConditionProven, v1alpha1.ConditionArchiving} {
		t.Run(condition, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.setPodSpec(memory("256Mi"))
			if condition == v1alpha1.ConditionArchiving {
				w.schedule("@yearly")
			}
			test(w.archiving(), condition)
		})
	}
}

func (w *world) isFalse(condition string) bool {
	return w.condition(condition).Status == metav1.ConditionFalse
}

func TestFailure_OutlastsItsPods(t *testing.T) {
	t.Parallel()
	for name, cause := range map[string]func(*world){
		"an error":      func(w *world) { w.failure = errors.New("the database is damaged") },
		"a full volume": func(w *world) { w.used = 3 << 29 },
		"another owner": func(w *world) { w.owner = 1000 },
		"an OOM kill":   func(w *world) { w.needs = 300 << 20 },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			bothModes(t, func(w *world, condition string) {
				healthy := w.surroundings
				cause(w)
				w.runCronJob()
				w.run(2)
				w.surroundings = healthy
				w.run(8) // past all grace periods
				before := w.archive()
				w.removeNode()
				w.run(3)
				if after := w.archive(); !w.isFalse(condition) || after.ResourceVersion != before.ResourceVersion || w.failedRuns() != 1 {
					w.t.Fatalf("with %d failed Jobs, the status is %+v\nbut was %+v", w.failedRuns(), after.Status, before.Status)
				}
				w.runCronJob()
				w.run(2)
				if s := w.archive().Status; !w.is(v1alpha1.ConditionReady) || len(s.Failures) > 0 || w.failedRuns() > 0 {
					w.t.Errorf("after a later run has passed, %d Jobs have failed, and the status is %+v", w.failedRuns(), s)
				}
			})
		})
	}
}

func TestFailure_EndsWithTheMode(t *testing.T) {
	t.Parallel()
	bothModes(t, func(w *world, _ string) {
		w.failure = errors.New("the database is damaged")
		w.runCronJob()
		w.run(2)
		w.removeNode()
		edit(w, etcdArchive(), func(a *v1alpha1.EtcdArchive) {
			if a.Spec.Snapshots == nil {
				a.Spec.Snapshots = &v1alpha1.ArchiveSnapshots{Schedule: "@yearly"}
			} else {
				a.Spec.Snapshots = nil
			}
		})
		w.reconcile()
		if failures := w.archive().Status.Failures; len(failures) > 0 || w.failedRuns() > 0 {
			w.t.Errorf("%d Jobs have failed, and the status has %+v", w.failedRuns(), failures)
		}
	})
}

func TestFailure_DoesNotHideWhyTheNextRunWaits(t *testing.T) {
	t.Parallel()
	bothModes(t, func(w *world, condition string) {
		w.failure = errors.New("the database is damaged")
		w.runCronJob()
		w.run(2)
		w.removeNode()
		w.failure = nil
		w.setQuota(true)
		w.runCronJob()
		w.run(2)
		waits := w.archive().Status.Waits
		if !w.isFalse(condition) || !slices.ContainsFunc(waits, func(wait v1alpha1.Wait) bool { return wait.Reason == "QuotaExceeded" }) {
			w.t.Errorf("the condition is %+v, and the waits are %+v", w.condition(condition), waits)
		}
	})
}

// drain starts attempts, and removes their node before they finish.
func (w *world) drain(times int) {
	w.hangs = true
	for range times {
		w.runKubernetes()
		w.removeNode()
		w.now = w.now.Add(time.Second)
		w.reconcile()
	}
	w.hangs = false
}

func TestRun_RepeatedAfterDrains(t *testing.T) {
	t.Parallel()
	bothModes(t, func(w *world, condition string) {
		for range 2 { // each scheduled run has its own budget
			w.run(1)
			w.runCronJob()
			w.drain(4)
			if w.isFalse(condition) || w.failedRuns() != 1 {
				w.t.Fatalf("after four drains, %d Jobs have failed, and the status is %+v", w.failedRuns(), w.archive().Status)
			}
			w.run(2)
			if !w.is(v1alpha1.ConditionReady) || w.failedRuns() > 0 {
				w.t.Fatalf("after the fifth attempt, %d Jobs have failed, and the status is %+v", w.failedRuns(), w.archive().Status)
			}
		}
	})
}

func TestRun_FailsAfterFiveDrains(t *testing.T) {
	t.Parallel()
	bothModes(t, func(w *world, condition string) {
		w.run(1)
		before := len(w.runs())
		w.runCronJob()
		w.drain(5)
		w.run(5)
		if got := w.condition(condition); !w.isFalse(condition) || !strings.Contains(got.Message, "drain") || len(w.runs()) != before+2 {
			w.t.Errorf("after %d Jobs, the condition is %+v", len(w.runs())-before, got)
		}
	})
}

func TestRun_FailsAtItsDeadline(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.runCronJob()
	job := w.runs()[0]
	w.failJob(&job, batchv1.JobReasonDeadlineExceeded) // Kubernetes deletes its Pod
	w.must(w.Status().Update(t.Context(), &job))
	w.run(2)
	if got := w.condition(v1alpha1.ConditionProven); !strings.Contains(got.Message, "did not finish in time") || len(w.runs()) != 1 {
		t.Errorf("with %d Jobs, Proven is %+v", len(w.runs()), got)
	}
}

func TestTimes_LastStoredOnlyOnceUploadsFail(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	before := w.archive()
	w.run(3)
	if after := w.archive(); after.ResourceVersion != before.ResourceVersion || after.Status.LastStoredTime != nil {
		t.Fatalf("at rest, the status has changed to %+v", after.Status)
	}
	// The next archiver does not know what its predecessor has stored.
	edit(w, etcdArchive(), func(a *v1alpha1.EtcdArchive) { a.Spec.ServiceAccountName = new("wrong") })
	w.reconcile()
	stored := metav1.NewTime(w.now)
	w.failure = errors.New("access denied")
	for range 2 {
		w.run(2)
		if got := w.archive().Status.LastStoredTime; !stored.Equal(got) {
			t.Errorf("lastStoredTime is %v, want %s", got, stored)
		}
		w.startOperator()
	}
	w.failure = nil
	if got := w.archiving().archive().Status.LastStoredTime; got != nil {
		t.Errorf("after the recovery, lastStoredTime is %s", got)
	}
}

func TestTimes_LastProven(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.schedule("@yearly")
	w.archiving().runCronJob()
	w.run(1)
	passed := metav1.NewTime(w.now)
	w.removeNode()
	w.run(3)
	if got := w.archive().Status.LastProvenTime; !passed.Equal(got) {
		t.Errorf("lastProvenTime is %v, want %s", got, passed)
	}
}

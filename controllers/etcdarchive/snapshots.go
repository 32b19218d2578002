package etcdarchive

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/window"
	"github.com/quorate/quorate/internal/operator/backups"
)

// patience is how long a due snapshot may take, including its restore test, before it counts as missing.
const patience = 30 * time.Minute

// plan reads the schedule of the snapshots.
func (o *observation) plan(a *v1alpha1.EtcdArchive) {
	if a.Spec.Snapshots == nil {
		return
	}
	schedule, err := window.Schedule(a.Spec.Snapshots.Schedule, a.Spec.Snapshots.TimeZone, o.now)
	if err != nil {
		o.badSchedule = err.Error()
		return
	}
	o.schedule = schedule
}

// Outcome returns the result of a snapshot Pod: the copy that it stored or its error, and when it exited.
func Outcome(pod *corev1.Pod) (made *report.Made, failed string, at time.Time) {
	for _, s := range append(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses...) {
		end := s.State.Terminated
		if end == nil {
			continue
		}
		var m report.Made
		if err := json.Unmarshal([]byte(end.Message), &m); err == nil && m.Lineage != "" {
			return &m, "", end.FinishedAt.Time
		}
		if end.ExitCode != 0 {
			failed, at = end.Message, end.FinishedAt.Time
		}
	}
	return nil, failed, at
}

// snapshots finds the newest snapshot, from the Pods that took them or from the last status.
func (o *observation) snapshots(a *v1alpha1.EtcdArchive, pods []corev1.Pod) {
	if s := a.Status.NewestSnapshot; s != nil {
		o.note(report.Made{
			Lineage: ptr.Deref(a.Status.Lineage, ""), Time: s.Time.Time, Revision: ptr.Deref(s.Revision, 0),
			Etcd: ptr.Deref(s.Version, ""), From: ptr.Deref(a.Status.RecoverableFrom, metav1.Time{}).Time,
			KeyIDs: s.KeyIDs, Size: ptr.Deref(s.SizeBytes, 0),
		}, nil)
	}
	for _, pod := range ofComponent(pods, jobs.ComponentArchiveSnapshot) {
		failure := backups.LastFailure(pod)
		if made, _, _ := Outcome(pod); made != nil {
			o.note(*made, failure)
		} else {
			o.failed = backups.Later(o.failed, failure)
		}
	}
	if o.report != nil && o.schedule != nil && !o.hibernated() {
		o.due = o.schedule.Next(o.report.Until)
	}
}

// every is the time between two snapshots; 0 without snapshots.
func (o *observation) every() time.Duration {
	switch {
	case o.schedule == nil:
		return 0
	case o.report != nil && !o.due.IsZero():
		return o.due.Sub(o.report.Until)
	default:
		next := o.schedule.Next(o.now)
		return o.schedule.Next(next).Sub(next)
	}
}

// note remembers a snapshot if it is the newest. Its Pod may have failed after storing it.
func (o *observation) note(m report.Made, failure *backups.Failure) {
	if o.report != nil && m.Time.Before(o.report.Until) {
		return
	}
	o.unkept = nil
	if m.Problem != "" {
		o.unkept = cmp.Or(failure, &backups.Failure{})
		o.unkept.Message = m.Problem
	}
	o.report = &report.Report{
		State: report.State{Lineage: m.Lineage, Until: m.Time, Revision: m.Revision}, From: m.From, Bytes: m.Bytes,
		Proof: &report.Proof{Revision: m.Revision, Etcd: m.Etcd, At: m.Time}, Rivalry: m.Rivalry, Locked: m.Locked,
		Size: m.Size, Storage: m.Storage,
	}
	o.snapshotKeyIDs = m.KeyIDs
}

func (o *observation) newest() *v1alpha1.ArchivedState {
	if o.report == nil {
		return nil
	}
	s := &v1alpha1.ArchivedState{
		Time: new(metav1.NewTime(o.report.Until.Truncate(time.Second))), Revision: &o.report.Revision,
		Version: &o.report.Proof.Etcd, KeyIDs: o.snapshotKeyIDs,
	}
	if o.report.Size > 0 {
		s.SizeBytes = &o.report.Size
	}
	return s
}

// snapshotting says whether the due snapshots were taken.
func (o *observation) snapshotting(a *v1alpha1.EtcdArchive) verdict {
	switch r := o.report; {
	case o.badSchedule != "":
		return no(reasons.Of(v1alpha1.ReasonBadSchedule).With("spec.snapshots is invalid, so the previous settings stay " +
			"in effect: " + o.badSchedule))
	case o.cluster == nil:
		return o.noCluster(a)
	case o.hibernated() && r == nil:
		return no(reasons.Note(v1alpha1.ReasonStarting, "there is no snapshot, and the cluster is hibernated: the first "+
			"one is taken when it wakes up"))
	case o.hibernated():
		return yes(v1alpha1.ReasonArchived, "the cluster is hibernated, and nothing is written to it")
	case r != nil && o.now.After(o.due.Add(patience)):
		return o.overdue(a)
	default:
		return o.onTime(a)
	}
}

// lastAttempt is the failure of a snapshot that is newer than the newest stored one; nil if there is none.
func (o *observation) lastAttempt() *backups.Failure {
	if o.failed != nil && (o.report == nil || o.failed.At.After(o.report.Until)) {
		return o.failed
	}
	return nil
}

func timeText(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// onTime judges an archive whose snapshot is not overdue yet. It does not wait for that if an attempt has failed.
func (o *observation) onTime(a *v1alpha1.EtcdArchive) verdict {
	switch r, waiting := o.report, cmp.Or(o.waiting, o.refused); {
	case o.lastAttempt() != nil:
		v := o.notStoring(a, *o.failed, "the last snapshot failed: ")
		return no(again(a, v.Problem))
	case r == nil && waiting != nil:
		return no(backups.Leading(v1alpha1.ReasonNotStored, "the first snapshot cannot be taken: ", *waiting))
	case r == nil:
		return starting("the first snapshot is being taken")
	default:
		v := yes(v1alpha1.ReasonArchived, fmt.Sprintf("the newest snapshot is from %s, and the next one is due at %s. Only "+
			"snapshots can be restored, not the times between them", timeText(r.Until), timeText(o.due)))
		if o.waiting != nil {
			v.Problem = backups.Leading(v.Reason, v.Message+". Its Pod is pending: ", *o.waiting)
		}
		return v
	}
}

// overdue explains a missing snapshot.
func (o *observation) overdue(a *v1alpha1.EtcdArchive) verdict {
	const reason = v1alpha1.ReasonSnapshotMissing
	missing := fmt.Sprintf("the snapshot that was due at %s is missing, and the newest one is from %s", timeText(o.due),
		timeText(o.report.Until))
	switch {
	case o.waiting != nil:
		return no(backups.Leading(reason, missing+". Its Pod is pending: ", *o.waiting))
	case o.lastAttempt() != nil:
		return no(again(a, o.explain(a, reason, missing+". The last attempt failed: ", *o.failed).Within(0)))
	default:
		return no(again(a, reasons.Of(reason).With(missing).Do(reasons.CheckCronJob)))
	}
}

// provenSnapshot says whether the newest snapshot was tried. A snapshot that was not tried is not reported.
func (o *observation) provenSnapshot(a *v1alpha1.EtcdArchive) verdict {
	if o.unkept == nil {
		return observation{report: o.report}.proven(a)
	}
	return no(again(a, o.explain(a, v1alpha1.ReasonRehearsalFailed, "the newest snapshot passed its restore test, but no "+
		"backups expire, because maintenance of the archive failed: ", *o.unkept)))
}

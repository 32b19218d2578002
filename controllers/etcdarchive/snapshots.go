package etcdarchive

import (
	"encoding/json"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/window"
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
func Outcome(pod *corev1.Pod) (made *archive.Made, failed string, at time.Time) {
	for _, s := range append(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses...) {
		end := s.State.Terminated
		if end == nil {
			continue
		}
		var m archive.Made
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
		o.note(archive.Made{
			Lineage: ptr.Deref(a.Status.Lineage, ""), Time: s.Time.Time, Revision: ptr.Deref(s.Revision, 0),
			Etcd: ptr.Deref(s.Version, ""), From: ptr.Deref(a.Status.RecoverableFrom, metav1.Time{}).Time,
		})
	}
	for _, pod := range pods {
		if pod.Labels[metadata.ComponentLabel] != jobs.ComponentArchiveSnapshot {
			continue
		}
		switch made, failed, at := Outcome(&pod); {
		case made != nil:
			o.note(*made)
		case failed != "" && at.After(o.failedAt):
			o.failed, o.failedAt = failed, at
		}
		if pod.Status.Phase == corev1.PodPending {
			o.waiting = jobs.PodWaiting(&pod, o.now)
		}
	}
	if o.report != nil && o.schedule != nil && !ptr.Deref(o.clusterSpec().Hibernated, false) {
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

// note remembers a snapshot if it is the newest.
func (o *observation) note(m archive.Made) {
	if o.report != nil && !m.Time.After(o.report.Until) {
		return
	}
	o.unkept = m.Problem
	o.report = &archive.Report{
		State: archive.State{Lineage: m.Lineage, Until: m.Time, Revision: m.Revision}, From: m.From, Bytes: m.Bytes,
		Proof: &archive.Proof{Revision: m.Revision, Etcd: m.Etcd, At: m.Time}, Rivalry: m.Rivalry,
	}
}

func (o *observation) clusterSpec() v1alpha1.EtcdClusterSpec {
	if o.cluster == nil {
		return v1alpha1.EtcdClusterSpec{}
	}
	return o.cluster.Spec
}

func (o *observation) newest() *v1alpha1.ArchivedState {
	if o.report == nil {
		return nil
	}
	return &v1alpha1.ArchivedState{
		Time: new(metav1.NewTime(o.report.Until.Truncate(time.Second))), Revision: &o.report.Revision,
		Version: &o.report.Proof.Etcd,
	}
}

// snapshotting says whether the due snapshots were taken.
func (o *observation) snapshotting(a *v1alpha1.EtcdArchive) metav1.Condition {
	no := func(reason, message string) metav1.Condition {
		return condition(v1alpha1.ConditionArchiving, metav1.ConditionFalse, reason, message)
	}
	text := func(t time.Time) string { return t.UTC().Format(time.RFC3339) }
	why := ""
	if o.waiting != "" {
		why = ". Its Pod is pending: " + o.waiting
	}
	if o.failed != "" && (o.report == nil || o.failedAt.After(o.report.Until)) {
		why = ". The last attempt failed: " + o.failed
	}
	switch r := o.report; {
	case o.badSchedule != "":
		return no(v1alpha1.ReasonBadSchedule, "spec.snapshots is invalid, so the previous settings stay in effect: "+
			o.badSchedule)
	case o.cluster == nil:
		return no(v1alpha1.ReasonNoCluster, fmt.Sprintf("no snapshots are taken, because EtcdCluster %s does not exist "+
			"or has not started. Existing snapshots stay in the store", a.Spec.ClusterName))
	case ptr.Deref(o.cluster.Spec.Hibernated, false) && r == nil:
		return no(v1alpha1.ReasonStarting, "there is no snapshot, and the cluster is hibernated: the first one is taken "+
			"when it wakes up")
	case ptr.Deref(o.cluster.Spec.Hibernated, false):
		return condition(v1alpha1.ConditionArchiving, metav1.ConditionTrue, v1alpha1.ReasonArchived,
			"the cluster is hibernated, and nothing is written to it")
	case r == nil && why == "":
		return no(v1alpha1.ReasonStarting, "the first snapshot is being taken")
	case r == nil:
		return no(v1alpha1.ReasonNotStored, "the first snapshot is being taken"+why)
	case o.now.After(o.due.Add(patience)):
		return no(v1alpha1.ReasonSnapshotMissing, fmt.Sprintf("the snapshot that was due at %s is missing, and the "+
			"newest one is from %s%s", text(o.due), text(r.Until), why))
	default:
		return condition(v1alpha1.ConditionArchiving, metav1.ConditionTrue, v1alpha1.ReasonArchived, fmt.Sprintf(
			"the newest snapshot is from %s, and the next one is due at %s. Only snapshots can be restored, not the times "+
				"between them%s", text(r.Until), text(o.due), why))
	}
}

// provenSnapshot says whether the newest snapshot was tried. A snapshot that was not tried is not reported.
func (o *observation) provenSnapshot() metav1.Condition {
	if o.unkept == "" {
		return observation{report: o.report}.proven()
	}
	return condition(v1alpha1.ConditionProven, metav1.ConditionFalse, v1alpha1.ReasonRehearsalFailed,
		"the newest snapshot passed its restore test, but maintenance of the archive failed: "+o.unkept+". No backups "+
			"expire until it succeeds")
}

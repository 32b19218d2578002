package backups

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/window"
)

// Progress is what an archive has stored and tested.
type Progress struct {
	// Archiver is the current one. With scheduled snapshots, only its Report is set: it describes the newest snapshot.
	Archiver
	// Failed is the last failure of a restore test or a snapshot.
	Failed *Failure
	// FailedUpkeep is what went wrong after the newest snapshot was stored.
	FailedUpkeep *Failure
	// SnapshotKeyIDs identify the keys that decrypt the newest snapshot.
	SnapshotKeyIDs []string
}

// Assess derives the progress and the schedule from the rest of the observation.
func (a *Archive) Assess() {
	if !a.TakesSnapshots() {
		a.Progress = Progress{Archiver: a.currentArchiver(), Failed: a.failedRestoreTest()}
		return
	}
	a.assessSnapshots()
	a.assessSchedule()
}

// FullVolume reports whether the archiver or the last Job has failed for lack of space on the destination.
func (p *Progress) FullVolume() bool { return p.Stopped.isFullVolume() || p.Failed.isFullVolume() }

// LastTestEnd is when a restore test last changed the store, as far as that is known.
func (a *Archive) LastTestEnd() (last time.Time) {
	for _, pod := range a.PodsOf(jobs.ComponentArchiveKeeper) {
		for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			if end := s.State.Terminated; end != nil && end.FinishedAt.After(last) {
				last = end.FinishedAt.Time
			}
		}
	}
	return last
}

// failedRestoreTest is the last failure that no Pod has passed after. The report may not have that Pod's proof yet.
func (a *Archive) failedRestoreTest() *Failure {
	var failed *Failure
	var passed time.Time
	for _, pod := range a.PodsOf(jobs.ComponentArchiveKeeper) {
		failed = Later(failed, LastFailure(pod))
		if end := ownState(pod).Terminated; Succeeded(pod) && end.FinishedAt.After(passed) {
			passed = end.FinishedAt.Time
		}
	}
	if failed != nil && passed.After(failed.At) {
		return nil
	}
	return failed
}

// assessSnapshots finds the newest snapshot, from the Pods that took them or from the last status.
func (a *Archive) assessSnapshots() {
	was := a.Object.Status
	if s := was.NewestSnapshot; s != nil {
		a.noteSnapshot(report.Made{
			Lineage: ptr.Deref(was.Lineage, ""), Time: s.Time.Time, Revision: ptr.Deref(s.Revision, 0),
			Etcd: ptr.Deref(s.Version, ""), From: ptr.Deref(was.RecoverableFrom, metav1.Time{}).Time,
			KeyIDs: s.KeyIDs, Size: ptr.Deref(s.SizeBytes, 0),
		}, nil)
	}
	for _, pod := range a.PodsOf(jobs.ComponentArchiveSnapshot) {
		failure := LastFailure(pod)
		if made, _, _ := Outcome(pod); made != nil {
			a.noteSnapshot(*made, failure)
		} else {
			a.Failed = Later(a.Failed, failure)
		}
	}
}

// noteSnapshot records a snapshot if it is the newest. Its Pod may have failed after storing it.
func (p *Progress) noteSnapshot(m report.Made, failure *Failure) {
	if p.Report != nil && m.Time.Before(p.Report.Until) {
		return
	}
	p.FailedUpkeep = nil
	if m.Problem != "" {
		p.FailedUpkeep = cmp.Or(failure, &Failure{})
		p.FailedUpkeep.Message = m.Problem
	}
	p.Report = &report.Report{
		State: report.State{Lineage: m.Lineage, Until: m.Time, Revision: m.Revision}, From: m.From, Bytes: m.Bytes,
		Proof: &report.Proof{Revision: m.Revision, Etcd: m.Etcd, At: m.Time}, Rivalry: m.Rivalry, Locked: m.Locked,
		Size: m.Size, Storage: m.Storage,
	}
	p.SnapshotKeyIDs = m.KeyIDs
}

// Schedule is when snapshots are taken. It is zero for a continuous archive.
type Schedule struct {
	// Invalid is what is wrong with spec.snapshots.
	Invalid string
	// Due is when the next snapshot is due; zero if that is not known.
	Due time.Time
	// Every is the time between two snapshots.
	Every time.Duration
}

func (a *Archive) assessSchedule() {
	asked := a.Object.Spec.Snapshots
	times, err := window.Schedule(asked.Schedule, asked.TimeZone, a.Now)
	switch {
	case err != nil:
		a.Schedule = Schedule{Invalid: err.Error()}
	case a.Report != nil && !a.Hibernated():
		due := times.Next(a.Report.Until)
		a.Schedule = Schedule{Due: due, Every: due.Sub(a.Report.Until)}
	default:
		next := times.Next(a.Now)
		a.Schedule = Schedule{Every: times.Next(next).Sub(next)}
	}
}

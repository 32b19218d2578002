package backups

import (
	"maps"
	"math/big"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// WasStored reports whether the EtcdBackup has had a copy. It may have been lost since.
func WasStored(b *v1alpha1.EtcdBackup) bool { return b.Status.Revision != nil }

// StoredSince is when such an EtcdBackup became Ready; zero if it is lost.
func StoredSince(b *v1alpha1.EtcdBackup) time.Time {
	ready := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionReady)
	if ready == nil || ready.Status != metav1.ConditionTrue {
		return time.Time{}
	}
	return ready.LastTransitionTime.Time
}

// BackupCheck returns status.backupCheck: the result of the latest run that has checked the EtcdBackups.
// Invariant: without a result, as after a failed listing, no EtcdBackup changes.
func (a *Archive) BackupCheck() *v1alpha1.BackupCheck {
	check := a.Object.Status.BackupCheck
	switch stored := slices.Sorted(maps.Keys(a.Stored)); {
	case len(stored) == 0:
		return nil
	case a.Volume.Deleted && check != nil && slices.Equal(check.Missing, stored):
		return check
	case a.Volume.Deleted:
		return &v1alpha1.BackupCheck{Time: new(metav1.NewTime(a.Now.Truncate(time.Second))), Missing: stored}
	}
	for _, pod := range a.attempts() {
		var result report.Checked
		end := podresult.Read(pod)
		reported := end != nil && end.Own && end.Decode(&result) == nil && result.NamedBackups != nil
		if reported && (check == nil || check.Time.Before(&pod.CreationTimestamp)) {
			check = &v1alpha1.BackupCheck{
				Time:    new(pod.CreationTimestamp),
				Missing: a.markedBy(pod, result.NamedBackups.Missing), Locked: a.markedBy(pod, result.NamedBackups.Locked),
			}
		}
	}
	return check
}

// markedBy returns the UIDs that a Pod's bits stand for.
// Invariant: a run says nothing about a backup that was stored after the run began.
func (a *Archive) markedBy(pod *corev1.Pod, bits *big.Int) (uids []string) {
	for i, uid := range jobs.KeptUIDs(&pod.Spec) {
		since, stored := a.Stored[uid]
		if stored && since.Before(pod.CreationTimestamp.Time) && bits != nil && bits.Bit(i) == 1 {
			uids = append(uids, uid)
		}
	}
	return uids
}

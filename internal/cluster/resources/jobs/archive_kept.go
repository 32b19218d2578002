package jobs

import (
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// KeptBackups are the EtcdBackups that an archive had at a time. Retention releases the others that are older.
type KeptBackups struct {
	UIDs []string
	At   time.Time
}

// flags returns none for nil, so that nothing is released.
func (k *KeptBackups) flags(a *v1alpha1.EtcdArchive) []string {
	if k == nil {
		return nil
	}
	return []string{
		"--owner=" + string(a.UID), "--kept=" + strings.Join(k.UIDs, ","), "--kept-at=" + k.At.UTC().Format(time.RFC3339),
	}
}

// KeptBy returns the list in an archive's CronJob; nil if the CronJob is nil, or has no list with a time.
func KeptBy(cronJob *batchv1.CronJob) *KeptBackups {
	if cronJob == nil {
		return nil
	}
	pod := &cronJob.Spec.JobTemplate.Spec.Template.Spec
	_, listed := flagOf(pod, "--kept")
	text, _ := flagOf(pod, "--kept-at")
	at, err := time.Parse(time.RFC3339, text)
	if !listed || err != nil {
		return nil
	}
	return &KeptBackups{UIDs: KeptUIDs(pod), At: at}
}

// KeptUIDs returns the list in the arguments of a restore test or a scheduled snapshot.
func KeptUIDs(pod *corev1.PodSpec) []string {
	uids, _ := flagOf(pod, "--kept")
	return strings.FieldsFunc(uids, func(r rune) bool { return r == ',' })
}

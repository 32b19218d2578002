package backups

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/state"
)

// maxRecordedMessage is the kubelet's limit for a termination message.
const maxRecordedMessage = 4096

// RecordFailures returns status.failures. Finished Pods vanish with their nodes, and their results must not.
func (a *Archive) RecordFailures() []v1alpha1.ArchiveFailure {
	var records []v1alpha1.ArchiveFailure
	if a.Failed != nil {
		records = append(records, a.Failed.record(a.runType()))
	}
	if a.FailedUpkeep != nil {
		records = append(records, a.FailedUpkeep.record(v1alpha1.ArchiveRunMaintenance))
	}
	return records
}

// runType is the type of run that the spec asks for. A failure of the other mode is no longer read, and so ends.
func (a *Archive) runType() v1alpha1.ArchiveRunType {
	if a.TakesSnapshots() {
		return v1alpha1.ArchiveRunSnapshot
	}
	return v1alpha1.ArchiveRunRestoreTest
}

func (f *Failure) record(run v1alpha1.ArchiveRunType) v1alpha1.ArchiveFailure {
	r := v1alpha1.ArchiveFailure{
		Type: run, Time: new(metav1.NewTime(f.At.Truncate(time.Second))),
		Message: strings.ToValidUTF8(f.Message, "?"),
	}
	if len(r.Message) > maxRecordedMessage { // leave room for the dots, so that it is not shortened again
		r.Message = state.Truncate(r.Message, maxRecordedMessage-len("..."))
	}
	if f.Fault != 0 {
		r.ExitCode = new(int32(f.Fault))
	}
	if kill := f.oomKill(); kill != nil {
		limit, _ := resource.ParseQuantity(kill.Subject) // without a limit, there is no subject
		r.OOMLimitBytes = new(limit.Value())
	}
	return r
}

// recordedFailure is the failure of that type in the last status; nil if there is none.
func (a *Archive) recordedFailure(run v1alpha1.ArchiveRunType) *Failure {
	for _, r := range a.Object.Status.Failures {
		if r.Type != run || r.Time == nil {
			continue
		}
		f := &Failure{
			Message: r.Message, Fault: report.Fault(ptr.Deref(r.ExitCode, 0)), At: r.Time.Time, OOMLimit: r.OOMLimitBytes,
		}
		if a.CronJob != nil { // the advice names the user and the ServiceAccount
			f.Pod = &corev1.Pod{Spec: a.CronJob.Spec.JobTemplate.Spec.Template.Spec}
		}
		return f
	}
	return nil
}

package backups

import (
	"cmp"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// recentCrash is twice the kubelet's longest back-off.
const recentCrash = 10 * time.Minute

// Archiver is what an archiver Pod reports, or why it does not.
type Archiver struct {
	Pod    *corev1.Pod
	Report *report.Report
	// Stopped is the archiver's current error or, without a report, why it keeps crashing.
	Stopped *Failure
	// Waiting is why the Pod does not run or respond.
	Waiting *reasons.Problem
}

// ArchiverOf interprets the answer of a running Pod.
func ArchiverOf(pod *corev1.Pod, got report.Report, err error, now time.Time) Archiver {
	crash := LastFailure(pod)
	crashedRecently := crash != nil && now.Sub(crash.At) < recentCrash
	switch {
	case crashedRecently && got.Until.IsZero() && got.Problem == "":
		return Archiver{Pod: pod, Stopped: crash} // also while it runs again, until it has stored something
	case errors.Is(err, report.ErrTooLarge):
		tooLarge := reasons.Of(v1alpha1.ReasonArchiverNotRunning).With("Pod " + pod.Name + ": " + err.Error())
		return Archiver{Pod: pod, Waiting: new(tooLarge.About(pod.Name).Within(0))}
	case err != nil:
		silent := reasons.Of(v1alpha1.ReasonArchiverNotRunning).With(err.Error()).
			Do(reasons.AllowArchiverPort.With(jobs.ArchiverPort))
		ofPod := reasons.ForHelper(reasons.OfPod(pod), pod.Labels[jobs.LabelArchived])
		return Archiver{Pod: pod, Waiting: cmp.Or(ofPod, &silent)}
	case got.Problem != "":
		return Archiver{Pod: pod, Report: &got, Stopped: &Failure{Message: got.Problem, Fault: got.Fault, Pod: pod}}
	default:
		return Archiver{Pod: pod, Report: &got}
	}
}

// currentArchiver is the first archiver that reports. If none does, it has their latest problems.
func (a *Archive) currentArchiver() Archiver {
	var silent Archiver
	for _, asked := range a.Archivers {
		if asked.Report != nil {
			return asked
		}
		silent.Pod = asked.Pod
		silent.Stopped = cmp.Or(asked.Stopped, silent.Stopped)
		silent.Waiting = cmp.Or(asked.Waiting, silent.Waiting)
	}
	return silent
}

// Buffer is what an archiver has received from a cluster that is now down, and has not uploaded. While the cluster
// serves or is hibernated, the next archiver gets these writes from etcd.
type Buffer struct {
	Pod *corev1.Pod
	// Received is the last revision.
	Received int64
}

// Outage returns the cluster's Available condition if it may be down against its will; nil otherwise.
func (a *Archive) Outage() *metav1.Condition {
	if a.Cluster == nil || a.Hibernated() || a.ClusterAvailable() {
		return nil
	}
	return meta.FindStatusCondition(a.Cluster.Status.Conditions, v1alpha1.ConditionAvailable)
}

// Buffer returns nil if there is none. It prefers the archiver's answer to the status, because an edit may come with
// the outage.
func (a *Archive) Buffer() *Buffer {
	down := a.Outage()
	if down == nil {
		return nil
	}
	for _, archiver := range a.Archivers {
		pod := archiver.Pod
		if pod.Status.Phase != corev1.PodRunning {
			continue
		}
		var stored, received int64
		if archiver.Report != nil {
			stored, received = archiver.Report.Revision, archiver.Report.Received
		}
		// An archiver that does not answer, or whose container has restarted, still has its files.
		if received == 0 && pod.CreationTimestamp.Before(&down.LastTransitionTime) {
			received = ptr.Deref(a.Object.Status.ReceivedRevision, 0)
		}
		// If only the operator cannot reach etcd, a working archiver always has some writes that it is about to upload.
		if received > stored && (down.Status == metav1.ConditionFalse || archiver.Stopped != nil) {
			return &Buffer{Pod: pod, Received: received}
		}
	}
	return nil
}

package backups

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// locate chooses the storage that the status describes, and forgets the last status' results if they are of another.
// Invariant: a result counts only for the storage that it came from. A status up to format 10 has no location, and its
// results count as current.
func (a *Archive) locate() {
	a.Location = a.locationInEffect()
	if ptr.Deref(a.Object.Status.Location, a.Location) != a.Location {
		a.Object = a.Object.DeepCopy()
		forgetResults(&a.Object.Status)
	}
}

func (a *Archive) locationInEffect() string {
	asked := jobs.LocationOf(a.Object)
	switch {
	case a.Hibernated(): // nothing can try an edit, and the data may have moved with it
		return ptr.Deref(a.Object.Status.Location, asked)
	case a.Report != nil && a.Pod != nil: // the archiver keeps running until an edit can be applied
		return cmp.Or(jobs.LocationOfPod(&a.Pod.Spec), asked)
	default:
		return asked
	}
}

// forgetResults keeps the last revisions of an outage, which also tell a recovery how far the cluster got.
func forgetResults(s *v1alpha1.EtcdArchiveStatus) {
	*s = v1alpha1.EtcdArchiveStatus{
		Conditions: s.Conditions, Waits: slices.DeleteFunc(s.Waits, reasons.OfHistories), UnlistedBackups: s.UnlistedBackups,
		StoredRevision: s.StoredRevision, ReceivedRevision: s.ReceivedRevision,
	}
}

// Moved reports whether the spec names another storage than the one that the results are of.
func (a *Archive) Moved() bool { return a.Location != jobs.LocationOf(a.Object) }

// uses reports whether a Pod uses the location. One that names none counts, so that its failure is reported.
func uses(pod *corev1.PodSpec, location string) bool {
	return cmp.Or(jobs.LocationOfPod(pod), location) == location
}

// Uses reports whether the Job's Pods use the location.
func (j Job) Uses(location string) bool { return uses(&j.Spec.Template.Spec, location) }

// Runs are the snapshots or restore tests that count: those of the spec's mode, at the location.
func (a *Archive) Runs() []Job {
	return slices.DeleteFunc(slices.Clone(a.Jobs), func(j Job) bool {
		return j.Component() != a.JobComponent() || !j.Uses(a.Location)
	})
}

// attempts are the Pods of such runs. Their Jobs may be gone.
func (a *Archive) attempts() []*corev1.Pod {
	pods := a.PodsOf(a.JobComponent())
	return slices.DeleteFunc(pods, func(pod *corev1.Pod) bool { return !uses(&pod.Spec, a.Location) })
}

// HasUntriedSettings reports whether no snapshot was started since the storage settings changed. Those that an earlier
// release has used count as tried.
func (a *Archive) HasUntriedSettings() bool {
	s := a.Object.Status
	if !a.TakesSnapshots() || (s.Location == nil && s.NewestSnapshot != nil) {
		return false
	}
	return ptr.Deref(s.TriedSettings, "") != jobs.StorageSettings(a.Object)
}

// hasLineage reports whether an archive's status shows a lineage at the location in its spec.
func hasLineage(a *v1alpha1.EtcdArchive) bool {
	asked := jobs.LocationOf(a)
	return a.Status.Lineage != nil && ptr.Deref(a.Status.Location, asked) == asked
}

package etcdarchive

import (
	"fmt"
	"time"

	"github.com/robfig/cron/v3"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// late is how long nothing may reach the store before the archive counts as late. It allows for brief outages.
const late = 2 * time.Minute

// observation is what is known of an archive.
type observation struct {
	now time.Time
	// cluster is nil if it does not exist, or has no members yet.
	cluster *v1alpha1.EtcdCluster
	// report is what the archiver reports, and waiting is why it does not.
	report  *archive.Report
	waiting string
	// refused is why the current spec is not applied.
	refused string
	// failed is the error of the last restore test, if it failed after the last successful verification.
	failed   string
	failedAt time.Time
	// restoreTestProblem is why Kubernetes creates no Pod for the next restore test; empty if nothing is wrong.
	restoreTestProblem string
	// kept is when the last restore test finished.
	kept time.Time
	// schedule is when snapshots are due; nil for a continuous archive. badSchedule is what is wrong with it.
	badSchedule string
	schedule    cron.Schedule
	// due is when the next snapshot is due; zero if that is not known.
	due time.Time
	// unkept is what went wrong after the newest snapshot was stored.
	unkept string
}

// recordRestoreTest records the outcome of a restore test Pod.
func (o *observation) recordRestoreTest(pod corev1.Pod) {
	for _, s := range append(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses...) {
		end := s.State.Terminated
		if end == nil {
			continue
		}
		if end.FinishedAt.After(o.kept) {
			o.kept = end.FinishedAt.Time
		}
		if end.ExitCode != 0 && end.FinishedAt.After(o.failedAt) {
			o.failed, o.failedAt = end.Message, end.FinishedAt.Time
		}
	}
}

// status builds the user-visible status. It changes only when there is something new to report.
func status(a *v1alpha1.EtcdArchive, o observation) v1alpha1.EtcdArchiveStatus {
	s := *a.Status.DeepCopy()
	s.ObservedGeneration = &a.Generation
	if r := o.report; r != nil && r.Lineage != "" {
		if ptr.Deref(s.Lineage, "") != r.Lineage {
			s.Lineage, s.Gaps, s.RecoverableFrom = &r.Lineage, nil, nil
		}
		if !r.From.IsZero() { // without it the store was not listed yet
			s.Gaps = o.gaps(a)
			s.RecoverableFrom, s.NewestSnapshot = new(metav1.NewTime(r.From.Truncate(time.Second))), nil
		}
	}
	archiving, proven := o.archiving(a, s.Gaps), o.proven()
	if a.Spec.Snapshots != nil {
		archiving, proven, s.NewestSnapshot = o.snapshotting(a), o.provenSnapshot(), o.newest()
	}
	ready := o.ready(archiving, proven, s.Gaps)
	s.Waits = reasons.Waits(o.now, append(reasons.Problems{reasons.OfReady(ready)}, o.rivalry(a)...), s.Waits)
	for _, c := range []metav1.Condition{reasons.ActionRequired(s.Waits), ready, archiving, proven} {
		c.ObservedGeneration = a.Generation
		meta.SetStatusCondition(&s.Conditions, c)
	}
	return s
}

// ready summarizes the other conditions, and adds anything else that the user must know.
func (o observation) ready(archiving, proven metav1.Condition, gaps []v1alpha1.ArchiveGap) metav1.Condition {
	ready := archiving
	switch {
	case archiving.Status != metav1.ConditionTrue:
	case o.refused != "":
		ready = condition("", metav1.ConditionFalse, v1alpha1.ReasonNotApplied, "archiving continues with the previous "+
			"settings, because the new spec cannot be applied: "+o.refused)
	case proven.Status == metav1.ConditionFalse:
		ready = proven
	case len(gaps) > 0 && open(gaps[len(gaps)-1]):
		ready = condition("", metav1.ConditionFalse, v1alpha1.ReasonRevisionsMissing, describeMissing(gaps))
	}
	ready.Type = v1alpha1.ConditionReady
	return ready
}

func condition(kind string, status metav1.ConditionStatus, reason, message string) metav1.Condition {
	return metav1.Condition{Type: kind, Status: status, Reason: reason, Message: state.Lasting(message)}
}

func (o observation) archiving(a *v1alpha1.EtcdArchive, gaps []v1alpha1.ArchiveGap) metav1.Condition {
	no := func(reason, message string) metav1.Condition {
		return condition(v1alpha1.ConditionArchiving, metav1.ConditionFalse, reason, message)
	}
	switch r := o.report; {
	case o.cluster != nil && ptr.Deref(o.cluster.Spec.Hibernated, false):
		return condition(v1alpha1.ConditionArchiving, metav1.ConditionTrue, v1alpha1.ReasonArchived,
			"the cluster is hibernated, and nothing is written to it")
	case r == nil && o.cluster == nil:
		return no(v1alpha1.ReasonNoCluster, fmt.Sprintf("EtcdCluster %s does not exist or has not started. Existing "+
			"backups stay in the store", a.Spec.ClusterName))
	case r == nil && o.waiting == "":
		return no(v1alpha1.ReasonStarting, "the archiver Pod is starting")
	case r == nil:
		return no(v1alpha1.ReasonArchiverNotRunning, "nothing is being backed up, because the archiver Pod does not "+
			"respond: "+o.waiting)
	case r.Until.IsZero() && r.Problem == "":
		return no(v1alpha1.ReasonStarting, "the first full copy is being stored")
	case r.Problem != "" && o.now.Sub(r.Until) > late && o.cluster != nil &&
		meta.IsStatusConditionFalse(o.cluster.Status.Conditions, v1alpha1.ConditionAvailable):
		return no(reasons.ClusterUnavailable.Reason, fmt.Sprintf("nothing is backed up, because EtcdCluster %s is not "+
			"available: %s", a.Spec.ClusterName, r.Problem))
	case r.Until.IsZero() || o.now.Sub(r.Until) > late && r.Problem != "":
		return no(v1alpha1.ReasonNotStored, "new writes are not being backed up: "+r.Problem)
	default:
		return condition(v1alpha1.ConditionArchiving, metav1.ConditionTrue, v1alpha1.ReasonArchived,
			describeGaps(gaps))
	}
}

func (o observation) proven() metav1.Condition {
	var proof *archive.Proof
	if o.report != nil {
		proof = o.report.Proof
	}
	next := ""
	if o.restoreTestProblem != "" {
		next = ". The next restore test cannot run, because Kubernetes rejects its Pod: " + o.restoreTestProblem
	}
	switch {
	case o.failed != "" && (proof == nil || o.failedAt.After(proof.At)):
		return condition(v1alpha1.ConditionProven, metav1.ConditionFalse, v1alpha1.ReasonRehearsalFailed,
			"the last restore test failed: "+o.failed+". No backups expire until one succeeds")
	case proof == nil:
		return condition(v1alpha1.ConditionProven, metav1.ConditionUnknown, v1alpha1.ReasonNotRehearsed,
			"no restore test has run yet"+next)
	default:
		return condition(v1alpha1.ConditionProven, metav1.ConditionTrue, v1alpha1.ReasonRehearsed,
			fmt.Sprintf("revision %d passed a restore test with etcd %s%s", proof.Revision, proof.Etcd, next))
	}
}

package etcdarchive

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/robfig/cron/v3"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
)

// late is how long after its interval an archiver may have stored nothing. It stores at least a head every minute.
const late = 2 * time.Minute

// observation is what is known of an archive.
type observation struct {
	now time.Time
	// cluster is nil if it does not exist, or has no members yet.
	cluster       *v1alpha1.EtcdCluster
	clusterExists bool
	buffer        *buffer
	// defaultVersion is the etcd release of a new cluster without spec.version.
	defaultVersion string
	// etcdRepository is the operator's default for spec.image.repository.
	etcdRepository string
	pods           []corev1.Pod
	jobs           []backups.Job
	// keeper is the CronJob as it was applied, and trial the Pod that tries new settings. Either may be nil.
	keeper *batchv1.CronJob
	trial  *corev1.Pod
	// archiverSpec identifies the archiver's template, and restarting reports whether its Pod still has another one.
	archiverSpec string
	restarting   bool
	// overridden names the values that admission or another owner does not let the operator set.
	overridden string
	// silent has the errors of archivers that did not answer, by Pod name, so that each costs only one timeout.
	silent map[string]error
	// report is what the archiver reports. waiting is why its Pod, or a snapshot Pod, does not run or respond.
	report  *report.Report
	waiting *reasons.Problem
	// stopped is the archiver's current error or, without a report, why it keeps crashing.
	stopped *backups.Failure
	// refused is why the current spec is not applied.
	refused *reasons.Problem
	// secret is the problem of a Secret that a restore needs.
	secret *reasons.Problem
	// keyIDs identify the encryption keys in the Secret, and snapshotKeyIDs those that decrypt the newest snapshot.
	keyIDs, snapshotKeyIDs []string
	// held reports whether the Pods keep earlier settings of the cluster.
	held bool
	// failed is the last failure of a restore test or a snapshot.
	failed *backups.Failure
	// size is the size of a full destination volume.
	size resource.Quantity
	// restoreTestProblem is why the Pod of the next restore test is not created or does not start.
	restoreTestProblem *reasons.Problem
	// kept is when the last restore test finished, and passed when the last one succeeded.
	kept, passed time.Time
	// schedule is when snapshots are due; nil for a continuous archive. badSchedule is what is wrong with it.
	badSchedule string
	schedule    cron.Schedule
	// due is when the next snapshot is due; zero if that is not known.
	due time.Time
	// unkept is what went wrong after the newest snapshot was stored.
	unkept *backups.Failure
}

// recordRestoreTest records the outcome of a restore test Pod.
func (o *observation) recordRestoreTest(pod corev1.Pod) {
	for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		end := s.State.Terminated
		if end != nil && end.FinishedAt.After(o.kept) {
			o.kept = end.FinishedAt.Time
		}
		if end != nil && end.ExitCode == 0 && s.Name == jobs.ArchiveContainer && end.FinishedAt.After(o.passed) {
			o.passed = end.FinishedAt.Time
		}
	}
	// The report may not have its proof yet.
	o.failed = backups.Later(o.failed, backups.LastFailure(&pod))
	if o.failed != nil && o.passed.After(o.failed.At) {
		o.failed = nil
	}
}

// verdict is the status of a condition, with its reason and message. Its problem has a cause if it may require action.
type verdict struct {
	status metav1.ConditionStatus
	reasons.Problem
}

func yes(reason, message string) verdict {
	return verdict{metav1.ConditionTrue, reasons.Note(reason, message)}
}

func no(p reasons.Problem) verdict { return verdict{metav1.ConditionFalse, p} }

// starting is a normal wait, which requires action only if it does not end.
func starting(message string) verdict {
	return no(backups.Leading(v1alpha1.ReasonStarting, "", reasons.BackupSlow.With(message)))
}

func (v verdict) condition(kind string, generation int64) metav1.Condition {
	return metav1.Condition{
		Type: kind, Status: v.status, Reason: v.Reason, Message: state.StripVarying(v.Message),
		ObservedGeneration: generation,
	}
}

// status builds the user-visible status. It changes only when there is something new to report.
func status(a *v1alpha1.EtcdArchive, o observation) v1alpha1.EtcdArchiveStatus {
	s := *a.Status.DeepCopy()
	s.ObservedGeneration = &a.Generation
	o.setContents(&s, a)
	o.setLastRevisions(&s)
	var archiving, proven verdict
	if a.Spec.Snapshots == nil {
		archiving, proven = o.archiving(a, s.Gaps), o.proven(a)
	} else {
		archiving, proven, s.NewestSnapshot = o.snapshotting(a), o.provenSnapshot(a), o.newest()
	}
	if p := o.restoreRefusal(); p != nil && proven.status != metav1.ConditionFalse {
		proven = no(*p)
	}
	ready := o.ready(a, archiving, proven, s.Gaps)
	if ready.status == metav1.ConditionTrue && o.replacement(&s) != "" {
		// Invariant: it is not Ready while a restore would bring back the data from before a rollback or recovery.
		ready = starting("the cluster was restored or recovered, and its new data has not been backed up yet")
	}
	problems := slices.Concat(o.buffer.problems(archiving), reasons.Problems{ready.Problem, proven.Problem},
		o.olderLocked(a, s.Gaps))
	if p := o.restoreTestProblem; p != nil {
		problems = append(problems, backups.Leading(p.Reason, cannotTest, *p))
	}
	for i := range problems {
		problems[i].Message = state.StripVarying(problems[i].Message)
	}
	s.Waits = reasons.Waits(o.now, append(problems, o.rivalry(a)...), s.Waits)
	for _, finding := range o.findings() {
		ready.Message = reasons.Join(ready.Message, finding)
	}
	action := reasons.ActionRequired(s.Waits)
	action.ObservedGeneration = a.Generation
	for _, c := range []metav1.Condition{
		action, ready.condition(v1alpha1.ConditionReady, a.Generation),
		archiving.condition(v1alpha1.ConditionArchiving, a.Generation),
		proven.condition(v1alpha1.ConditionProven, a.Generation),
	} {
		meta.SetStatusCondition(&s.Conditions, c)
	}
	return s
}

// setContents sets what can be restored. The previous values stay until the archiver has listed the store.
func (o observation) setContents(s *v1alpha1.EtcdArchiveStatus, a *v1alpha1.EtcdArchive) {
	r := o.report
	if r == nil || r.Lineage == "" {
		return
	}
	if r.From.IsZero() {
		s.Lineage = cmp.Or(s.Lineage, &r.Lineage)
		return
	}
	s.Lineage, s.Gaps, s.NewestSnapshot = &r.Lineage, o.gaps(a), nil
	if r.Rivalry != nil {
		s.OtherLineages, s.ClusterID = otherLineages(r.Rivalry.Others), nil
		if id := r.Rivalry.Cluster; id != 0 { // it is not known if the lineage's record is damaged
			s.ClusterID = new(metadata.FormatID(id))
		}
	}
	// Rounded up, so that a restore accepts it.
	s.RecoverableFrom = new(metav1.NewTime(r.From.Add(time.Second - 1).Truncate(time.Second)))
	if len(s.OtherLineages) > 0 && s.OtherLineages[0].From.Before(s.RecoverableFrom) {
		s.RecoverableFrom = s.OtherLineages[0].From
	}
}

// setLastRevisions tells a recovery what the archive has. While the cluster serves, that would change all the time.
func (o observation) setLastRevisions(s *v1alpha1.EtcdArchiveStatus) {
	switch r := o.report; {
	case o.cluster == nil || o.clusterIsAvailable():
		s.StoredRevision, s.ReceivedRevision = nil, nil
	case r != nil && r.Revision > 0:
		s.StoredRevision, s.ReceivedRevision = new(r.Revision), nil
		if r.Received > r.Revision {
			s.ReceivedRevision = new(r.Received)
		}
	default:
		s.ReceivedRevision = nil // an archiver that is gone holds nothing
	}
	if o.buffer != nil {
		s.ReceivedRevision = &o.buffer.received
	}
}

func (o observation) clusterIsAvailable() bool {
	return meta.IsStatusConditionTrue(o.cluster.Status.Conditions, v1alpha1.ConditionAvailable)
}

// replacement returns the ID of the cluster if it has replaced the one in the newest backup; empty otherwise.
func (o observation) replacement(s *v1alpha1.EtcdArchiveStatus) string {
	if o.cluster == nil || s.ClusterID == nil || ptr.Equal(s.ClusterID, o.cluster.Status.ClusterID) {
		return ""
	}
	return ptr.Deref(o.cluster.Status.ClusterID, "")
}

func otherLineages(others []report.Other) []v1alpha1.ArchivedLineage {
	var list []v1alpha1.ArchivedLineage
	for _, other := range others {
		l := v1alpha1.ArchivedLineage{Lineage: other.Lineage, From: new(metav1.NewTime(other.From))}
		if !other.Until.IsZero() {
			l.To = new(metav1.NewTime(other.Until))
		}
		list = append(list, l)
	}
	return list
}

// ready summarizes the other conditions, and adds anything else that the user must know.
// Invariant: it is not true while the newest state is known to need a Secret or a key that is missing.
func (o observation) ready(a *v1alpha1.EtcdArchive, archiving, proven verdict, gaps []v1alpha1.ArchiveGap) verdict {
	switch p := o.unrestorable(a); {
	case archiving.status != metav1.ConditionTrue:
	case p != nil:
		return no(*p)
	case o.refused != nil:
		return no(backups.Leading(v1alpha1.ReasonNotApplied,
			"archiving continues with the previous settings, because the new ones cannot be applied: ", *o.refused))
	case proven.status == metav1.ConditionFalse:
		return proven
	case len(gaps) > 0 && open(gaps[len(gaps)-1]):
		return no(reasons.Note(v1alpha1.ReasonRevisionsMissing, describeMissing(gaps)))
	case o.restarting:
		return starting("the archiver is restarting with new settings")
	case o.held && o.trial != nil:
		archiving.Message += ". Backup Pods keep their previous settings until Pod " + o.trial.Name +
			" has tried the new ones"
	case o.held:
		archiving.Message += ". Backup Pods keep their previous settings until the EtcdCluster is Ready with its new spec"
	}
	archiving.Message = reasons.Join(archiving.Message, o.overridden)
	return archiving
}

func (o observation) explain(a *v1alpha1.EtcdArchive, reason, clause string, f backups.Failure) reasons.Problem {
	return backups.Leading(reason, clause, backups.Destination{Archive: a, Size: o.size}.Problem(reason, f))
}

func (o observation) hibernated() bool {
	return o.cluster != nil && ptr.Deref(o.cluster.Spec.Hibernated, false)
}

func (o observation) noCluster(a *v1alpha1.EtcdArchive) verdict {
	if o.clusterExists {
		return no(reasons.NoCluster.With("EtcdCluster " + a.Spec.ClusterName + " has not started").
			Do(reasons.ClusterUnavailable.Action))
	}
	return no(reasons.Of(v1alpha1.ReasonNoCluster).With(fmt.Sprintf(
		"EtcdCluster %s does not exist. Existing backups stay in the store", a.Spec.ClusterName)))
}

// archiving says whether new writes reach the store.
// Invariant: it is not true while an upload fails, nor when nothing has arrived for longer than the archiver may take.
func (o observation) archiving(a *v1alpha1.EtcdArchive, gaps []v1alpha1.ArchiveGap) verdict {
	r := o.report
	switch {
	case o.hibernated():
		return yes(v1alpha1.ReasonArchived, "the cluster is hibernated, and nothing is written to it")
	case r == nil:
		return o.notRunning(a)
	case !r.Blocked && cmp.Or(r.Clock, o.now).Sub(r.Until) <= late+jobs.ArchiveInterval(a):
		return yes(v1alpha1.ReasonArchived, describeGaps(gaps))
	case o.stopped != nil:
		return o.notStoring(a, *o.stopped, "new writes are not being backed up: ")
	case r.Until.IsZero() && !r.From.IsZero():
		return starting("the archiver is starting")
	case r.Until.IsZero():
		return starting("the first full copy is being stored")
	default:
		return no(backups.Leading(v1alpha1.ReasonNotStored, "", reasons.BackupSlow.With(
			"new writes are not being backed up: an upload or a full copy is slow, and the archiver reports no error").
			Within(stalled)))
	}
}

// stalled is how long an archiver that has worked before may store nothing without requiring action.
const stalled = 10 * time.Minute

// notRunning explains why there is no report.
func (o observation) notRunning(a *v1alpha1.EtcdArchive) verdict {
	const reason, clause = v1alpha1.ReasonArchiverNotRunning, "nothing is being backed up, because the archiver "
	switch p := cmp.Or(o.refused, o.waiting); {
	case o.cluster == nil:
		return o.noCluster(a)
	case o.stopped != nil:
		return no(o.explain(a, reason, clause+"keeps crashing: ", *o.stopped))
	case p != nil:
		return no(backups.Leading(reason, clause+"does not run or respond: ", *p))
	default:
		return starting("the archiver Pod is starting")
	}
}

// notStoring explains a failure to store, which may follow from the state of the cluster.
func (o observation) notStoring(a *v1alpha1.EtcdArchive, f backups.Failure, clause string) verdict {
	ofCluster := !f.Fault.Known() || f.Fault == report.FaultNoEtcd
	switch {
	case ofCluster && o.cluster == nil:
		return o.noCluster(a)
	case ofCluster && meta.IsStatusConditionFalse(o.cluster.Status.Conditions, v1alpha1.ConditionAvailable):
		return no(reasons.ClusterUnavailable.With(fmt.Sprintf("nothing is backed up, because EtcdCluster %s is not "+
			"available: %s", a.Spec.ClusterName, f.Message)))
	default:
		return no(o.explain(a, v1alpha1.ReasonNotStored, clause, f))
	}
}

const cannotTest = "the next restore test cannot run: "

func (o observation) proven(a *v1alpha1.EtcdArchive) verdict {
	var proof *report.Proof
	if o.report != nil {
		proof = o.report.Proof
	}
	next := ""
	if o.restoreTestProblem != nil {
		next = "; " + cannotTest + o.restoreTestProblem.Message
	}
	switch {
	case o.failed != nil && (proof == nil || o.failed.At.After(proof.At)):
		return no(again(a, o.explain(a, v1alpha1.ReasonRehearsalFailed,
			"no backups expire, because the last restore test failed: ", *o.failed)))
	case proof == nil:
		return verdict{metav1.ConditionUnknown, reasons.Note(v1alpha1.ReasonNotRehearsed, "no restore test has run yet"+next)}
	case a.Spec.Snapshots == nil && o.now.Sub(proof.At) > 2*jobs.RestoreTestInterval(a)+time.Hour:
		return verdict{metav1.ConditionUnknown,
			reasons.Note(v1alpha1.ReasonNotRehearsed, "no restore test has passed since "+timeText(proof.At)+next)}
	default:
		return yes(v1alpha1.ReasonRehearsed,
			fmt.Sprintf("revision %d passed a restore test with etcd %s%s", proof.Revision, proof.Etcd, next))
	}
}

// restoreRefusal says why a new cluster with today's manifest could not take the newest backup; nil if it could. The
// restore test does not show that: it has no quota, and runs the members' release.
func (o observation) restoreRefusal() *reasons.Problem {
	if o.cluster == nil || o.report == nil || o.cluster.Spec.Storage.Ephemeral != nil {
		return nil
	}
	backup := state.DataSource{Size: o.report.Size, Archive: &v1alpha1.ArchiveLocation{}}
	if o.cluster.Spec.Version == nil { // otherwise the members get that release, and the restore test with them
		backup.Minor = state.Minor(ptr.Deref(o.cluster.Status.Version, ""))
	}
	manifest := &v1alpha1.EtcdCluster{ObjectMeta: o.cluster.ObjectMeta, Spec: o.cluster.Spec}
	recreated := &state.Cluster{Object: manifest, DefaultVersion: o.defaultVersion, ImageRepository: o.etcdRepository}
	why, do := quorumloss.Obstacle(recreated, &backup)
	if why == "" {
		return nil
	}
	return new(reasons.Of(v1alpha1.ReasonRehearsalFailed).With("a restore with today's manifest of EtcdCluster " +
		o.cluster.Name + " would be refused: the newest backup " + why).Do(do))
}

// again adds to the action how to run the archive's CronJob, whose next run may be a day away.
func again(a *v1alpha1.EtcdArchive, p reasons.Problem) reasons.Problem {
	return p.Do(reasons.RetryJob.With(p.Advice(), a.Namespace, a.Name, jobs.ArchiveKeeperName(a.Name)))
}

// Package status builds the status of an EtcdArchive or an EtcdBackup from the observation, the plan and what
// Kubernetes has refused. It is pure.
package status

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/plan"
)

// archiveView is all that the status of an EtcdArchive depends on.
type archiveView struct {
	*backups.Archive
	plan     plan.Archive
	refusals backups.Refusals
}

// OfArchive builds the status. It changes only when there is something new to report.
func OfArchive(seen *backups.Archive, d plan.Archive, refusals backups.Refusals) v1alpha1.EtcdArchiveStatus {
	v, generation := archiveView{seen, d, refusals}, seen.Object.Generation
	s := *seen.Object.Status.DeepCopy()
	s.ObservedGeneration = &generation
	v.setSettings(&s)
	v.setContents(&s)
	v.setLastRevisions(&s)
	var archiving, proven verdict
	if v.TakesSnapshots() {
		archiving, proven = v.snapshotting(), v.provenSnapshot()
		s.NewestSnapshot = v.newestSnapshot()
	} else {
		archiving, proven = v.archiving(&s), v.proven()
	}
	if p := v.restoreRefusal(); p != nil && proven.status != metav1.ConditionFalse {
		proven = no(*p)
	}
	v.setHistory(&s, archiving)
	ready := v.ready(archiving, proven, &s)
	if v.Volume.Deleted && s.Lineage != nil { // a new archive may just be waiting for its PVC
		ready, proven = v.loseVolume(&s)
	}
	s.BackupCheck = v.BackupCheck()
	s.Waits = reasons.Waits(v.Now, v.problems(ready, archiving, proven, s.Gaps), s.Waits)
	ready.Message = reasons.Join(append([]string{ready.Message, v.exposure()}, v.findings()...)...)
	if v.Moved() { // only now, because an edit alone must not end a failure while the cluster is hibernated
		proven = v.unproven()
	}
	action := reasons.ActionRequired(s.Waits)
	action.ObservedGeneration = generation
	for _, c := range []metav1.Condition{
		action, ready.condition(v1alpha1.ConditionReady, generation),
		archiving.condition(v1alpha1.ConditionArchiving, generation), proven.condition(v1alpha1.ConditionProven, generation),
	} {
		meta.SetStatusCondition(&s.Conditions, c)
	}
	commandTarget(seen.Object).CompleteStatus(s.Conditions, s.Waits)
	return s
}

// commandTarget is what the commands in the status of the archive, or of one of its backups, are about.
func commandTarget(a *v1alpha1.EtcdArchive) reasons.Target {
	return reasons.Target{
		Namespace: a.Namespace, Cluster: a.Spec.ClusterName, BackupPods: jobs.LabelArchive + "=" + a.Name,
	}
}

// problems are the candidates for status.waits, the most important first.
func (v archiveView) problems(ready, archiving, proven verdict, gaps []v1alpha1.ArchiveGap) reasons.Problems {
	all := slices.Concat(v.bufferProblems(archiving), reasons.Problems{ready.Problem, proven.Problem}, v.olderLocked(gaps))
	if p := v.restoreTestProblem(); p != nil {
		all = append(all, backups.Leading(p.Reason, cannotTest, *p))
	}
	showsFailure := v.TakesSnapshots() && v.Failed != nil && !v.isOverdue()
	if p := v.waiting(); p != nil && showsFailure {
		all = append(all, backups.Leading(p.Reason, "the next snapshot cannot be taken: ", *p))
	}
	for i := range all {
		all[i].Message = state.StripVaryingErrorParts(all[i].Message)
	}
	return slices.Concat(all, v.rivalry(), v.lowSpace(), v.refusals.Overridden, v.ignoredInterval())
}

// ready summarizes the other conditions, and adds anything else that the user must know.
// Invariant: it is not true while the newest state is known to need a Secret or a key that is missing.
func (v archiveView) ready(archiving, proven verdict, s *v1alpha1.EtcdArchiveStatus) verdict {
	gaps := s.Gaps
	switch p := v.unrestorable(); {
	case archiving.status != metav1.ConditionTrue:
	case p != nil:
		return no(*p)
	case v.refused() != nil:
		return no(backups.Leading(v1alpha1.ReasonNotApplied,
			"archiving continues with the previous settings, because the new ones cannot be applied: ", *v.refused()))
	case proven.status == metav1.ConditionFalse:
		return proven
	case len(gaps) > 0 && open(gaps[len(gaps)-1]):
		return v.revisionsMissing(gaps)
	case v.restarting():
		return starting("the archiver is restarting with new settings")
	case v.Replacement(s) != "":
		// Invariant: it is not Ready while a restore would bring back the data from before a rollback or recovery.
		return starting("the cluster was restored or recovered, and its new data has not been backed up yet")
	case v.plan.HoldsSettings && v.plan.Trial != nil:
		archiving.Message += ". Backup Pods keep their previous settings until Pod " + v.plan.Trial.Name +
			" has tried the new ones"
	case v.plan.HoldsSettings:
		archiving.Message += ". Backup Pods keep their previous settings until the EtcdCluster is Ready with its new spec"
	}
	for _, p := range v.refusals.Overridden {
		archiving.Message = reasons.Join(archiving.Message, p.Message)
	}
	return archiving
}

// refused is why the current spec is not applied; nil if it is.
func (v archiveView) refused() *reasons.Problem { return cmp.Or(v.refusals.Write, v.plan.Refused) }

// restarting reports whether the archiver's Pod still has earlier settings, and there are writes that it affects.
func (v archiveView) restarting() bool {
	wanted := v.plan.Archiver
	outdated := wanted != nil && v.Pod != nil && jobs.HelperSpec(v.Pod) != jobs.HelperSpec(&wanted.Spec.Template)
	return (outdated || v.Moved()) && !v.Hibernated()
}

// waiting is why the Pod that stores backups is not created, or does not run or respond; nil if nothing is wrong.
func (v archiveView) waiting() *reasons.Problem {
	scaledDown := v.Deployment != nil && ptr.Deref(v.Deployment.Spec.Replicas, 1) == 0
	switch {
	case v.TakesSnapshots():
		return cmp.Or(v.PendingRun(), v.refusals.JobPod)
	case scaledDown && v.Pod == nil:
		return new(reasons.Of(v1alpha1.ReasonArchiverNotRunning).With("its Deployment was scaled to 0").
			Do(reasons.ResumeArchiver.With(v.Deployment.Namespace, v.Deployment.Name)))
	default:
		return cmp.Or(v.Waiting, v.refusals.ArchiverPod)
	}
}

// restoreTestProblem is the same for the Pod of the next restore test.
func (v archiveView) restoreTestProblem() *reasons.Problem {
	if v.TakesSnapshots() {
		return nil
	}
	return cmp.Or(v.PendingRun(), v.refusals.JobPod)
}

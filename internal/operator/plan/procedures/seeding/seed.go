// Package seeding has the procedures that restores, recoveries and takeovers (reseeds) share: recording the operation,
// filling the new volume with a helper Pod (the seed Pod), and keeping that volume attached until the first member
// runs.
package seeding

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/plan/facts/restores"
	"github.com/quorate/quorate/internal/operator/plan/facts/takeovers"
	"github.com/quorate/quorate/internal/operator/plan/facts/versions"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// FillNewVolume copies the chosen data to the new cluster's volume.
func FillNewVolume(w *planner.Planner, r *state.Reseed) {
	c := w.Cluster
	in := launch.FirstMemberOfNewCluster(c, *r)
	volume, words := metadata.VolumeName(c.Object.Name, in.Slot, in.MemberID), r.MessageParts()
	switch s := r.SeedPod; {
	case c.OperatorImage == "":
		w.Report(reasons.Wait(words.Activity, "the operator does not know its own image").
			Do(reasons.SetImageFlag).Blocking(planner.Everything))
	case r.Volume != nil && r.Volume.Terminating && s != nil:
		RestartCopyPod(w, r, "the new PVC is being deleted")
	case r.Volume != nil && r.Volume.Terminating:
		w.Report(reasons.Wait(words.Activity, "the new PVC is being deleted and will then be recreated").
			Blocking(planner.Everything))
	case !r.HasVolume() && s != nil:
		RestartCopyPod(w, r, "the new volume was deleted")
	case !r.HasVolume() && r.Volume != nil:
		// Invariant: the PVC has no PersistentVolume, so it holds no data.
		w.Propose(planner.Creation, steps.DeleteVolume{Name: r.Volume.Name, UID: r.Volume.UID}, words.Activity,
			r.Volume.WhyUnusable())
	case volumes.WhyPVCOutdated(c, state.NewCluster, r.Volume) != "":
		w.Propose(planner.Creation, steps.DeleteVolume{Name: r.Volume.Name, UID: r.Volume.UID}, words.Activity,
			volumes.WhyPVCOutdated(c, state.NewCluster, r.Volume))
	case s == nil:
		// Invariant: the Pod mounts the surviving member's volume read-only, and writes to a volume that was made for it.
		w.Propose(planner.Creation, steps.Salvage{
			ReseedID: r.ID(), Volume: volume, Size: in.VolumeSize, SizeInSpec: in.SizeInSpec, MayStartEmpty: r.MayStartEmpty(),
		}, words.Activity, words.Asked)
	case s.Report != nil && s.Report.QuorumLossID == r.ID():
		record := steps.RecordSalvaged{Volume: volume, ClusterID: in.ClusterID, Authentication: s.Authentication}
		if r.Kind() == state.KindTakeover {
			record.Node = s.Node
		}
		w.Propose(planner.Creation, record, words.Activity, describeVolumeContent(r))
	default:
		awaitOrReplaceCopyPod(w, r)
	}
}

// awaitOrReplaceCopyPod waits for the Pod that fills the new volume, or replaces that Pod if it has failed or is
// outdated.
func awaitOrReplaceCopyPod(w *planner.Planner, r *state.Reseed) {
	c, words := w.Cluster, r.MessageParts()
	switch s := r.SeedPod; {
	case s.Report != nil && s.Report.Minor != nil:
		chooseVersionForBackup(w, r, *s.Report.Minor)
	case r.OversizedDatabaseBytes() > 0 && s.Spec != jobs.HelperSpec(jobs.SeedPod(c, *r)):
		RestartCopyPod(w, r, "its volume is being expanded")
	case r.OversizedDatabaseBytes() > 0: // space.GrowVolumes does that
		w.Report(reasons.Wait(words.Activity, "the new volume must be expanded for a database of "+
			state.FormatBytes(r.OversizedDatabaseBytes())).Blocking(planner.Everything))
	case s.Finished && c.Now.Before(s.Created.Add(quorumloss.HelperRetry)):
		w.WakeAfter(s.Created.Add(quorumloss.HelperRetry).Sub(c.Now))
		w.Report(reasons.Wait(words.Activity, describeCopyPodFailure(r)+", and will be retried in a minute").
			Do(fixOrCancelAdvice(c, r)).Blocking(planner.Everything).Brief())
	case s.Finished:
		RestartCopyPod(w, r, describeCopyPodFailure(r))
	case jobs.LacksGuessedImage(c, *r):
		RestartCopyPod(w, r, s.Problem.Message)
	case s.Spec != jobs.HelperSpec(jobs.SeedPod(c, *r)):
		RestartCopyPod(w, r, "the spec has changed")
	default:
		reportCopyPodProgress(w, r)
	}
}

// chooseVersionForBackup records the release for a backup of this minor version, and then deletes the Pod that reported
// the version, so that a new Pod restores the data.
func chooseVersionForBackup(w *planner.Planner, r *state.Reseed, minor string) {
	if !member.AwaitsDataVersion(w.Cluster, *r) {
		RestartCopyPod(w, r, "etcd "+r.Version+" was selected")
		return
	}
	why := "no backup names a version"
	if minor != "" {
		why = "the backup is from etcd " + minor
	}
	w.Propose(planner.Creation, steps.ChooseRestoreVersion{Version: versions.ForBackup(w.Cluster, minor)},
		r.MessageParts().Activity, "spec.version is not set, and "+why)
}

// reportCopyPodProgress says why the Pod that fills the new volume has not finished yet.
func reportCopyPodProgress(w *planner.Planner, r *state.Reseed) {
	switch s := r.SeedPod; {
	case s.Failure != "" && r.Kind() == state.KindTakeover:
		reportFailedCopy(w, r)
	case s.Refused:
		reportRefusedRestore(w, s)
	case s.Failure != "" && r.Kind() == state.KindRestore:
		reportFailedRestore(w, r)
	case s.Failure != "":
		w.Report(reasons.Wait(v1alpha1.ReasonRecovering, describeCopyPodFailure(r)+", and is being retried").
			Do(fixOrCancelAdvice(w.Cluster, r)).Within(quorumloss.HelperRetry).Blocking(planner.Everything).Brief())
	case r.Kind() == state.KindRestore && copyPodStartsNormally(w.Cluster, r):
		w.WakeAfter(s.Created.Add(quorumloss.UsualStartTime).Sub(w.Cluster.Now))
		w.Report(reasons.Wait(r.MessageParts().Activity, "Pod "+s.Pod+" is about to "+r.MessageParts().Fill).About(s.Pod).
			Blocking(planner.Everything))
	default:
		reportCopyPodWait(w, r)
	}
}

// copyPodStartsNormally reports whether the Pod that fills the new volume was created recently, and neither it nor its
// PVC shows a problem.
func copyPodStartsNormally(c *state.Cluster, r *state.Reseed) bool {
	if v := r.Volume; v != nil && v.Problem() != nil && v.Problem().Cause != reasons.VolumeNotProvisioned {
		return false
	}
	return !hasKnownProblem(r.SeedPod) && c.Now.Before(r.SeedPod.Created.Add(quorumloss.UsualStartTime))
}

// describeVolumeContent says what is on the new volume.
func describeVolumeContent(r *state.Reseed) string {
	keys := fmt.Sprintf("%d keys were", r.SeedPod.Report.Digest.Keys)
	if r.SeedPod.Report.Digest.Keys == 1 {
		keys = "1 key was"
	}
	switch report, source := r.SeedPod.Report, r.Loss.ChosenSource(); {
	case source != nil && source.Volume != nil:
		return fmt.Sprintf("%s copied from %s (%s)", keys, source.Name, source.Checked)
	case report.Empty:
		return describeMissingBackup(r)
	case report.State != "":
		return fmt.Sprintf("%s restored from the backup: the state of %s", keys, report.State)
	default:
		return fmt.Sprintf("%s copied, at revision %d", keys, report.Digest.Revision)
	}
}

// DescribeNewClusterData says with which data the new cluster starts.
func DescribeNewClusterData(r *state.Reseed) string {
	switch s := r.SeedPod; {
	case r.Empty():
		return r.MessageParts().Asked
	case s != nil && s.Report != nil && s.Report.Empty:
		return describeMissingBackup(r)
	case r.Restore != nil && r.Restore.Asked.StartsIfEmpty() && (s == nil || s.Report == nil):
		return "the new volume is ready"
	default:
		return r.MessageParts().Filled
	}
}

func describeMissingBackup(r *state.Reseed) string {
	return "no backup was found in " + jobs.DescribeLocation(r.Restore.Archive) +
		", so the cluster starts empty, as spec.restore.ifEmpty asks"
}

// reportRefusedRestore requires action at once. The refusal contains its own advice, so it is never shortened.
func reportRefusedRestore(w *planner.Planner, s *state.SeedPod) {
	c := w.Cluster
	do := reasons.RetryAfterOutsideFix.With(c.Object.Namespace, s.Pod)
	if s.Fallback != nil && !c.Etcd.Serving && state.RestoreSelectsByRevision(c.Object.Spec.Restore) {
		do = do.And(reasons.RestoreFallback.With(
			jobs.RetargetCommand(c.Object, metadata.FormatID(c.Latch.ClusterID), *s.Fallback)))
		if restores.NeedsLeasedKeys(c) {
			do = do.And(reasons.ChooseLeasedKeys)
		}
	}
	w.Report(reasons.RestoreRefused.With("the restore was refused, and no data has been changed: " +
		strings.TrimRight(s.Failure, ". ")).Suggest(do).Blocking(planner.Everything))
}

// reportFailedRestore reports the error of the last attempt in full. The kubelet retries, with a backoff of up to five
// minutes.
func reportFailedRestore(w *planner.Planner, r *state.Reseed) {
	s, cause := r.SeedPod, reasons.RestoreFailed
	if r.Restore.Asked.StartsIfEmpty() {
		cause = reasons.BackupNotChecked
	}
	p := cause.With(s.Failure).
		Do(reasons.RetryRestore.With(reasons.RestoreFailed.Action, w.Cluster.Object.Namespace, s.Pod))
	w.Report(p.ShownAs(v1alpha1.ReasonRestoring, p.Message).Blocking(planner.Everything))
}

// reportFailedCopy reports why a running etcd could not be copied. A refusal contains its own advice.
func reportFailedCopy(w *planner.Planner, r *state.Reseed) {
	s := r.SeedPod
	failure := strings.TrimRight(s.Failure, ". ")
	retry := reasons.RetryCopy.With(takeovers.RepeatTrialCommand(w.Cluster, r))
	switch {
	case r.Takeover.Trial != nil:
		w.Report(reasons.Wait(v1alpha1.ReasonTakingOver,
			"the copy failed, and is retried until spec.adopt.maxPause is over: "+failure).Suggest(w.Cluster.CancelAdvice(r)).
			Blocking(planner.Everything))
	case s.Refused:
		w.Report(reasons.TakeoverRefused.With(TakeoverRefusedPrefix + failure).Suggest(retry).Blocking(planner.Everything))
	default:
		w.Report(reasons.SourceUnreachable.With("the source is unchanged, and the trial copy failed: " + failure).
			Do(reasons.CheckPathToSource.With(s.Pod, retry)).Blocking(planner.Everything).Brief())
	}
}

// reportCopyPodWait says what the Pod that fills the new volume is waiting for, and what an administrator can do.
func reportCopyPodWait(w *planner.Planner, r *state.Reseed) {
	s, words := r.SeedPod, r.MessageParts()
	cannot := "Pod " + s.Pod + " cannot " + words.Fill + " yet: "
	about := reasons.Wait(words.Activity, "Pod "+s.Pod+" is about to "+words.Fill).About(s.Pod).
		Blocking(planner.Everything)
	why, do := cannot+state.Truncate(s.Waiting, state.MaxQuoted), fixOrCancelAdvice(w.Cluster, r)
	if s.Problem != nil {
		why = cannot + s.Problem.Message
	}
	nothingElse := s.Waiting == "" || reasons.AwaitsProvisioner(s.Waiting)
	switch v := r.Volume; {
	case v != nil && v.NoneFree && v.Problem() != nil:
		w.Report(v.Problem().Within(0).ShownAs(words.Activity, cannot+v.Problem().Message).Blocking(planner.Everything))
		return
	case v != nil && v.Problem() != nil && (nothingElse || v.ClassMissing || v.ActualStorageClass == ""):
		why, do = cannot+v.Problem().Message, v.Problem().Advice()
	case s.Waiting == "":
		w.Report(about)
		return
	case v != nil && strings.Contains(s.Waiting, "volume") && strings.HasPrefix(s.Waiting, "Unschedulable"):
		do = reasons.DeleteUnattachablePVC.With(v.Name)
	case hasKnownProblem(s): // status.waits lists it
		w.Report(reasons.Wait(words.Activity, why).Suggest(s.Problem.Advice()).Blocking(planner.Everything))
		return
	case r.Kind() == state.KindTakeover && s.Uncreated:
		w.Report(about)
		w.Report(reasons.MemberNotStarting.With(why).Do(do))
		return
	}
	w.Report(reasons.Wait(words.Activity, why).Suggest(do).Blocking(planner.Everything))
	w.Report(reasons.MemberNotStarting.With(why).Do(do)) // it may never start
}

// hasKnownProblem reports whether the Pod's problem has a fix of its own.
func hasKnownProblem(s *state.SeedPod) bool {
	return s.Problem != nil && s.Problem.Cause != reasons.PodNotStarting
}

// fixOrCancelAdvice is the advice for a Pod whose problem has no known fix. Giving up can cost the data that the Pod
// would bring, so it never comes first or alone.
func fixOrCancelAdvice(c *state.Cluster, r *state.Reseed) reasons.Action {
	return reasons.FixWhatPodShows.With(c.Object.Namespace, r.SeedPod.Pod).And(c.CancelAdvice(r))
}

// describeCopyPodFailure says why a Pod that its kubelet does not start again has not brought the data.
func describeCopyPodFailure(r *state.Reseed) string {
	return "Pod " + r.SeedPod.Pod + " failed to " + r.MessageParts().Fill + " (" +
		state.Truncate(r.SeedPod.Waiting, state.MaxQuoted) + ")"
}

// RestartCopyPod deletes the Pod that fills the new volume, so that it is created again. That is safe at any time.
func RestartCopyPod(w *planner.Planner, r *state.Reseed, why string) {
	if !r.SeedPod.Terminating {
		w.Ensure(steps.DeleteHelper{Name: r.SeedPod.Pod, UID: r.SeedPod.UID})
	}
	w.Report(reasons.Wait(r.MessageParts().Activity, "the "+r.MessageParts().Name+" is restarting because "+why).
		Blocking(planner.Everything))
}

// CancelRestoreOrRecovery rolls back a restore or recovery that the spec no longer asks for. Invariant: the bootstrap
// record (the latch) still belongs to the old cluster, and the volume was created for this record, so it only holds a
// copy of the source.
func CancelRestoreOrRecovery(w *planner.Planner, r *state.Reseed) {
	activity, why := r.MessageParts().Activity, r.MessageParts().Edited
	if r.SeedPod != nil && !r.SeedPod.Terminating {
		w.Ensure(steps.DeleteHelper{Name: r.SeedPod.Pod, UID: r.SeedPod.UID})
	}
	switch {
	case r.Volume != nil && !r.Volume.Terminating:
		w.Propose(planner.Creation, steps.DeleteVolume{Name: r.Volume.Name, UID: r.Volume.UID}, activity, why)
	case r.Volume != nil, r.SeedPod != nil:
		w.Report(reasons.Wait(activity, "the "+r.MessageParts().Name+" is being canceled because "+why).
			Blocking(planner.Everything))
	default:
		w.Propose(planner.Creation, steps.GiveUpRestore{Record: r.Object, UID: r.UID}, activity, why)
	}
}

// TakeoverRefusedPrefix introduces the reason why a takeover is refused.
const TakeoverRefusedPrefix = "the source is unchanged, and the takeover cannot begin: "

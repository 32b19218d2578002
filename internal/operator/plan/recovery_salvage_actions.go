package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// salvage copies the chosen data to the new cluster's volume.
func (w *planner) salvage(r *state.Recovery) {
	c := w.c
	in := records.RecoveredMember(c.Object, *r)
	volume, words := metadata.VolumeName(c.Object.Name, in.Slot, in.MemberID), r.Words()
	switch s := r.Salvage; {
	case c.OperatorImage == "":
		w.report(reasons.Wait(words.Activity, "the operator does not know its own image").
			Do(reasons.SetImageFlag).Blocking(everything))
	case r.Volume != nil && r.Volume.Terminating && s != nil:
		w.salvageAgain(r, "the new PVC is being deleted")
	case r.Volume != nil && r.Volume.Terminating:
		w.report(reasons.Wait(words.Activity, "the new PVC is being deleted and will then be recreated").Blocking(everything))
	case !r.HasVolume() && s != nil:
		w.salvageAgain(r, "the new volume was deleted")
	case !r.HasVolume() && r.Volume != nil:
		// Invariant: the PVC has no PersistentVolume, so it holds no data.
		w.propose(creation, steps.DeleteVolume{Name: r.Volume.Name, UID: r.Volume.UID}, words.Activity, r.Volume.Vanishing())
	case outdatedPVC(c, state.NewCluster, r.Volume) != "":
		w.propose(creation, steps.DeleteVolume{Name: r.Volume.Name, UID: r.Volume.UID}, words.Activity,
			outdatedPVC(c, state.NewCluster, r.Volume))
	case s == nil:
		// Invariant: it mounts the volume of the survivor for reading, and writes to a volume that was made for it.
		setSizes(c, state.Member{}, &in)
		w.propose(creation, steps.Salvage{
			LossID: r.ID(), Volume: volume, Size: in.VolumeSize, SizeInSpec: in.SizeInSpec,
		}, words.Activity, words.Asked)
	case s.Report != nil && s.Report.QuorumLossID == r.ID():
		record := steps.RecordSalvaged{Volume: volume, ClusterID: in.ClusterID, Authentication: s.Authentication}
		if r.Kind() == state.KindTakeover {
			record.Node = s.Node
		}
		w.propose(creation, record, words.Activity, filledWith(r))
	case s.Finished && c.Now.Before(s.Created.Add(helperRetry)):
		w.wakeAfter(s.Created.Add(helperRetry).Sub(c.Now))
		w.report(reasons.Wait(words.Activity, failedSalvage(r)+", and will be retried in a minute").
			Do(fixOrGiveUp(c, r)).Blocking(everything).Brief())
	case s.Finished:
		w.salvageAgain(r, failedSalvage(r))
	case s.Spec != jobs.HelperSpec(jobs.SalvagePod(c, *r)):
		w.salvageAgain(r, "the spec has changed")
	default:
		w.reportSalvage(r)
	}
}

// reportSalvage says why the Pod has not brought the data yet.
func (w *planner) reportSalvage(r *state.Recovery) {
	switch s := r.Salvage; {
	case s.Failure != "" && r.Kind() == state.KindTakeover:
		w.reportFailedCopy(r)
	case s.Refused:
		w.reportRefusedRestore(s)
	case s.Failure != "" && r.Kind() == state.KindRestore:
		w.reportFailedRestore(s)
	case s.Failure != "":
		w.report(reasons.Wait(v1alpha1.ReasonRecovering, failedSalvage(r)+", and is being retried").
			Do(fixOrGiveUp(w.c, r)).Within(helperRetry).Blocking(everything).Brief())
	case r.Kind() == state.KindRestore && startsNormally(w.c, r):
		w.wakeAfter(s.Created.Add(usualStart).Sub(w.c.Now))
		w.report(reasons.Wait(r.Words().Activity, "Pod "+s.Pod+" is about to "+r.Words().Fill).About(s.Pod).
			Blocking(everything))
	default:
		w.awaitSalvage(r)
	}
}

// startsNormally reports whether the Pod is new, and neither it nor its PVC shows a problem.
func startsNormally(c *state.Cluster, r *state.Recovery) bool {
	if v := r.Volume; v != nil && v.Problem() != nil && v.Problem().Cause != reasons.VolumeNotProvisioned {
		return false
	}
	return !diagnosed(r.Salvage) && c.Now.Before(r.Salvage.Created.Add(usualStart))
}

// filledWith says what is on the new volume.
func filledWith(r *state.Recovery) string {
	switch report, source := r.Salvage.Report, r.Loss.ChosenSource(); {
	case source != nil && source.Volume != nil:
		return fmt.Sprintf("%d keys were copied from %s (%s)", report.Digest.Keys, source.Name, source.Checked)
	case report.Empty:
		return "the archive holds no backup, so the cluster starts empty, as spec.restore.ifEmpty asks"
	case report.State != "":
		return fmt.Sprintf("%d keys were restored from the backup: the state of %s", report.Digest.Keys, report.State)
	default:
		return fmt.Sprintf("%d keys were copied, at revision %d", report.Digest.Keys, report.Digest.Revision)
	}
}

// reportRefusedRestore requires action at once. The refusal contains its own advice, so it is never shortened.
func (w *planner) reportRefusedRestore(s *state.Salvage) {
	w.report(reasons.RestoreRefused.With("the restore was refused, and no data has been changed: " +
		strings.TrimRight(s.Failure, ". ")).Suggest(reasons.RetryAfterOutsideFix.With(w.c.Object.Namespace, s.Pod)).
		Blocking(everything))
}

// reportFailedRestore reports the error of the last attempt in full. The kubelet retries, with a backoff of up to five
// minutes.
func (w *planner) reportFailedRestore(s *state.Salvage) {
	p := reasons.RestoreFailed.With(s.Failure).
		Do(reasons.RetryRestore.With(reasons.RestoreFailed.Action, w.c.Object.Namespace, s.Pod))
	w.report(p.ShownAs(v1alpha1.ReasonRestoring, p.Message).Blocking(everything))
}

// reportFailedCopy reports why a running etcd could not be copied. A refusal contains its own advice.
func (w *planner) reportFailedCopy(r *state.Recovery) {
	s := r.Salvage
	failure, retry := strings.TrimRight(s.Failure, ". "), reasons.RetryCopy.With(repeatTrial(w.c, r))
	switch {
	case r.Takeover.Trial != nil:
		w.report(reasons.Wait(v1alpha1.ReasonTakingOver,
			"the copy failed, and is retried until spec.adopt.maxPause is over: "+failure).Suggest(w.c.GiveUp(r)).
			Blocking(everything))
	case s.Refused:
		w.report(reasons.TakeoverRefused.With(cannotBegin + failure).Suggest(retry).Blocking(everything))
	default:
		w.report(reasons.SourceUnreachable.With("the source is unchanged, and the trial copy failed: " + failure).
			Do(reasons.CheckPathToSource.With(s.Pod, retry)).Blocking(everything).Brief())
	}
}

// awaitSalvage says what the salvage Pod is waiting for, and what an administrator can do.
func (w *planner) awaitSalvage(r *state.Recovery) {
	s, words := r.Salvage, r.Words()
	cannot := "Pod " + s.Pod + " cannot " + words.Fill + " yet: "
	about := reasons.Wait(words.Activity, "Pod "+s.Pod+" is about to "+words.Fill).About(s.Pod).Blocking(everything)
	why, do := cannot+state.Truncate(s.Waiting, maxHeard), fixOrGiveUp(w.c, r)
	if s.Problem != nil {
		why = cannot + s.Problem.Message
	}
	switch v := r.Volume; {
	case v != nil && v.NoneFree && v.Problem() != nil:
		w.report(v.Problem().Within(0).ShownAs(words.Activity, cannot+v.Problem().Message).Blocking(everything))
		return
	case v != nil && v.Problem() != nil && (s.Waiting == "" || v.ClassMissing || v.ActualStorageClass == ""):
		why, do = cannot+v.Problem().Message, v.Problem().Advice()
	case s.Waiting == "":
		w.report(about)
		return
	case v != nil && strings.Contains(s.Waiting, "volume") && strings.HasPrefix(s.Waiting, "Unschedulable"):
		do = reasons.DeleteUnattachablePVC.With(v.Name)
	case diagnosed(s): // status.waits lists it
		w.report(reasons.Wait(words.Activity, why).Suggest(s.Problem.Advice()).Blocking(everything))
		return
	case r.Kind() == state.KindTakeover && s.Uncreated:
		w.report(about)
		w.report(reasons.MemberNotStarting.With(why).Do(do))
		return
	}
	w.report(reasons.Wait(words.Activity, why).Suggest(do).Blocking(everything))
	w.report(reasons.MemberNotStarting.With(why).Do(do)) // it may never start
}

// diagnosed reports whether the Pod's problem has a fix of its own.
func diagnosed(s *state.Salvage) bool {
	return s.Problem != nil && s.Problem.Cause != reasons.PodNotStarting
}

// fixOrGiveUp is the advice for a Pod whose problem has no known fix. Giving up can cost the data that the Pod would
// bring, so it never comes first or alone.
func fixOrGiveUp(c *state.Cluster, r *state.Recovery) reasons.Action {
	return reasons.FixWhatPodShows.With(c.Object.Namespace, r.Salvage.Pod).And(c.GiveUp(r))
}

// failedSalvage says why a Pod that its kubelet does not start again has not brought the data.
func failedSalvage(r *state.Recovery) string {
	return "Pod " + r.Salvage.Pod + " failed to " + r.Words().Fill + " (" +
		state.Truncate(r.Salvage.Waiting, maxHeard) + ")"
}

// salvageAgain deletes the salvage Pod, which can be restarted at any time.
func (w *planner) salvageAgain(r *state.Recovery, why string) {
	if !r.Salvage.Terminating {
		w.ensure(steps.DeleteHelper{Name: r.Salvage.Pod, UID: r.Salvage.UID})
	}
	w.report(reasons.Wait(r.Words().Activity, "the "+r.Words().Name+" is restarting because "+why).Blocking(everything))
}

// giveUpRestore rolls back a restore or recovery that the spec no longer asks for. Invariant: the latch still belongs
// to the old cluster, and the volume was created for this record, so it only holds a copy of the source.
func (w *planner) giveUpRestore(r *state.Recovery) {
	activity, why := r.Words().Activity, r.Words().Edited
	if r.Salvage != nil && !r.Salvage.Terminating {
		w.ensure(steps.DeleteHelper{Name: r.Salvage.Pod, UID: r.Salvage.UID})
	}
	switch {
	case r.Volume != nil && !r.Volume.Terminating:
		w.propose(creation, steps.DeleteVolume{Name: r.Volume.Name, UID: r.Volume.UID}, activity, why)
	case r.Volume != nil, r.Salvage != nil:
		w.report(reasons.Wait(activity, "the "+r.Words().Name+" is being canceled because "+why).Blocking(everything))
	default:
		w.propose(creation, steps.GiveUpRestore{Record: r.Object, UID: r.UID}, activity, why)
	}
}

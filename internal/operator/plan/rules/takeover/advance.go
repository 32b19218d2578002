package takeover

import (
	"cmp"
	"fmt"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/aliases"
	"github.com/quorate/quorate/internal/operator/plan/facts/takeovers"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures/seeding"
	"github.com/quorate/quorate/internal/operator/steps"
)

const (
	// sourcePoll is how often the old etcd (the source) is polled during a takeover. No event signals that its writes are
	// stopped, or that its users have changed.
	sourcePoll = time.Second
	// drainTime is how long a stopping etcd may serve its open streams after it has begun to refuse connections: 7 s
	// (etcd server/embed/etcd.go, Close), and a margin.
	drainTime = 10 * time.Second
	// unconditional is the class of the steps that end the pause of writes during a takeover or a rollback. No earlier
	// rule can forbid them.
	unconditional planner.Class = 0
)

// planTakeoverStep plans the next step of a takeover. In order: a trial copy of the old etcd (the source); the user's
// approval; an alarm that stops the source's writes (the fence); the final copy; and, once the source no longer
// answers, the switch to the new cluster.
func planTakeoverStep(w *planner.Planner, r *state.Reseed) {
	c, t := w.Cluster, r.Takeover
	if t.Trial == nil {
		runTrialCopy(w, r)
		return
	}
	if why := takeovers.CancelReason(c, r); why != "" {
		w.Propose(unconditional, steps.CancelTakeOver{Record: r.Object, Why: why}, v1alpha1.ReasonTakingOver, why)
		return
	}
	w.WakeAfter(sourcePoll)
	if t.Copy == nil || !r.HasDataOnNewVolume() {
		stopWritesAndTakeFinalCopy(w, r)
		return
	}
	why := r.MessageParts().Filled
	// Invariant: no new member serves while an old one answers.
	if seeding.MayStartWithDatabaseLocked(c) {
		why = "the source is copied, and all of its members are stopping"
	} else if waitForOldEtcdToStop(w, r) {
		return
	}
	w.Propose(planner.Creation, steps.SwitchCluster{ReseedID: r.ID()}, v1alpha1.ReasonTakingOver, why)
}

// runTrialCopy makes the trial copy, which only reads the old etcd, and then waits for the user's approval in
// spec.adopt.takeOver.
func runTrialCopy(w *planner.Planner, r *state.Reseed) {
	c, source, s := w.Cluster, takeovers.SourceOf(w.Cluster), r.SeedPod
	switch {
	case takeovers.TrialCopyOutdated(c, r):
		seeding.CancelRestoreOrRecovery(w, r)
	case len(source.Conflicts) > 0:
		refuseTakeover(w, reasons.TakeoverRefused,
			"this cluster needs names that are already in use: "+state.Abbreviate(source.Conflicts), reasons.RenameCluster)
	case source.Problem != "":
		refuseTakeover(w, reasons.SourceUnreachable, source.Problem, reasons.CorrectSourceCredentials)
	case source.Rejected != "":
		refuseTakeover(w, reasons.TakeoverRefused, "a dry run shows that Kubernetes rejects "+source.Rejected,
			reasons.AllowRejectedObject)
	case s == nil && c.Source != nil && aliases.AwaitsDNSProbe(c):
		w.Signals.Needs.Takeover = &planner.TakeoverObjects{
			Slices: aliases.DNSProbeAliases(c), Services: aliases.DNSProbeAliases(c),
		}
		w.Report(reasons.Wait(v1alpha1.ReasonTrialCopy, "a DNS name is being published for the trial Pod to resolve").
			Blocking(planner.Everything))
	case s == nil || s.Report == nil || !r.HasVolume():
		seeding.FillNewVolume(w, r)
	case r.Trial() == nil || s.Spec != jobs.HelperSpec(jobs.SeedPod(c, *r)):
		seeding.RestartCopyPod(w, r, "the spec has changed")
	default:
		beginTakeoverIfApproved(w, r, r.Trial())
	}
}

// beginTakeoverIfApproved begins the takeover once the user has approved it, and everything that can be checked without
// stopping the old etcd's writes is in order.
func beginTakeoverIfApproved(w *planner.Planner, r *state.Reseed, trial *state.TrialCopy) {
	c, id := w.Cluster, metadata.FormatID(trial.ClusterID)
	if why, do := takeovers.WhySourceUnsuitable(c, trial.SourceReport); why != "" {
		refuseTakeover(w, reasons.TakeoverRefused, why,
			reasons.RetryAfterSourceFix.With(do, takeovers.RepeatTrialCommand(c, r)))
		return
	}
	if why, do := takeovers.WhySpecPreventsStart(c, trial); why != "" {
		refuseTakeover(w, reasons.TakeoverRefused, why, do)
		return
	}
	if why, do := takeovers.PodNamesRefusal(c); why != "" {
		refuseTakeover(w, reasons.TakeoverRefused, why, do)
		return
	}
	if why, do := whyDNSNamesWouldNotResolve(c, r); why != "" {
		refuseTakeover(w, reasons.TakeoverRefused, why, do)
		return
	}
	if c.Source != nil {
		w.Signals.Needs.Takeover = objectsCreatedAtCutover(c, r)
	}
	why, do := takeovers.WhyCannotBlockWrites(c, r)
	switch consent := c.Object.Spec.Adopt.TakeOver; {
	// Invariant: writes are stopped only if the cluster that answered has the ID in spec.adopt.takeOver.
	case consent != nil && !takeovers.IsApproved(c, trial):
		refuseTakeover(w, reasons.TakeoverRefused, fmt.Sprintf("spec.adopt.takeOver is %s, but the cluster at "+
			"spec.adopt.endpoints has the ID %s", *consent, id), reasons.CheckSourceEndpoints)
	case why != "":
		refuseTakeover(w, reasons.SourceUnreachable, why, do)
	case consent == nil:
		askToApproveTakeover(w, trial)
	case c.PeerService == nil || (c.TLS != nil && !c.TLS.Usable()):
		w.Report(reasons.Wait(v1alpha1.ReasonTakingOver,
			"the takeover begins once the certificates and the peer Service exist").Blocking(planner.Everything))
	default:
		w.Propose(planner.Creation, steps.BeginTakeOver{Record: r.Object, Trial: *trial}, v1alpha1.ReasonTakingOver,
			"spec.adopt.takeOver approves it. If this EtcdCluster is deleted before the switch, the source stays fenced "+
				"until you run etcdctl alarm disarm against it")
	}
}

// askToApproveTakeover reports the successful trial copy with its warnings, and asks the user to approve the takeover.
func askToApproveTakeover(w *planner.Planner, t *state.TrialCopy) {
	c, pause := w.Cluster, takeovers.ExpectedWritePause(t)
	do := reasons.TakeOver.With(takeovers.AdoptCommand(c), t.ClusterID)
	w.Report(reasons.TakeOverReady.With(fmt.Sprintf("the trial copy of cluster %x succeeded (etcd %s, %s, %s), and "+
		"the source is unchanged", t.ClusterID, t.Version, state.Count(len(t.Members), "member"), state.FormatBytes(t.Size))).
		Then(fmt.Sprintf("The takeover will pause writes for about %s%s", pause, takeovers.WarningsInBrief(c, t))).Do(do).
		Blocking(planner.Everything).Brief())
}

// refuseTakeover reports why the takeover cannot begin.
func refuseTakeover(w *planner.Planner, cause *reasons.Cause, why string, do reasons.Action) {
	w.Report(cause.With(seeding.TakeoverRefusedPrefix + why).Do(do).Blocking(planner.Everything).Brief())
}

// stopWritesAndTakeFinalCopy runs the Pod that stops the old etcd's writes with an alarm (the fence) and then takes the
// final copy. It records each of those results.
func stopWritesAndTakeFinalCopy(w *planner.Planner, r *state.Reseed) {
	c, s := w.Cluster, r.SeedPod
	if a := takeovers.SourceOf(c).Answer; r.Takeover.FencedAt.IsZero() && a != nil && a.Fenced {
		w.Ensure(steps.RecordFence{Record: r.Object, At: c.Now})
	}
	switch {
	case s == nil || s.Report == nil || !r.HasVolume():
		seeding.FillNewVolume(w, r)
	// Invariant: only a copy that was taken while the old etcd's writes were stopped becomes the cluster's data, never the
	// trial copy.
	case s.Report.Source == nil || !s.Report.Source.Fenced:
		if !s.Terminating {
			w.Ensure(steps.DeleteHelper{Name: s.Pod, UID: s.UID})
		}
		w.Report(reasons.Wait(v1alpha1.ReasonTakingOver, "the trial copy is being replaced by the final copy").
			Blocking(planner.Everything))
	case r.Takeover.Copy == nil:
		w.Propose(unconditional, steps.RecordFinalCopy{Record: r.Object, Copy: *s.Report.Source}, v1alpha1.ReasonTakingOver,
			fmt.Sprintf("it is fenced at revision %d", s.Report.Source.Revision))
	default:
		seeding.FillNewVolume(w, r)
	}
}

// waitForOldEtcdToStop reports whether a member of the old etcd may still serve clients, and puts what the takeover is
// waiting for in the status.
func waitForOldEtcdToStop(w *planner.Planner, r *state.Reseed) bool {
	c, source := w.Cluster, takeovers.SourceOf(w.Cluster)
	switch silent := source.SilentSince; {
	case silent.IsZero():
		askToStopOldEtcd(w, c.PauseDeadline(r), "The takeover is canceled if it still responds at the deadline")
	case len(source.Unproven) == 0:
		return false // this operator has held a watch on every member, and has seen each of them end
	case silent.After(c.PauseDeadline(r)):
		// Invariant: if the operator did not see the old etcd stop within spec.adopt.maxPause, it does not assume that the
		// old etcd's writes stayed stopped.
		longer := (silent.Sub(r.Takeover.FencedAt) + time.Hour).Truncate(time.Hour) + time.Hour
		w.Report(reasons.TakeoverRefused.With("the source does not respond, but the operator did not see it stop before " +
			"the deadline").Then("The copy lacks writes if the fence was lifted by hand meanwhile").
			Do(reasons.StartSourceIfUnsure.With(
				takeovers.PatchAdoptCommand(c, "maxPause", fmt.Sprintf(`"%.0fh"`, longer.Hours())))).
			Blocking(planner.Everything).Brief())
	case c.Now.Before(silent.Add(drainTime)):
		reportWaitForOpenStreams(w)
	default:
		return false
	}
	return true
}

// reportWaitForOpenStreams reports a wait for the open client streams that the stopping old etcd may still serve. The
// operator has restarted, so it has no stream of its own whose end it could see.
func reportWaitForOpenStreams(w *planner.Planner) {
	w.Report(reasons.Wait(v1alpha1.ReasonTakingOver,
		fmt.Sprintf("the source refuses connections, but may serve open ones for up to %s", drainTime)).
		Then("The operator has restarted, and cannot watch them end").Blocking(planner.Everything))
}

// askToStopOldEtcd asks the user to stop the etcd that is being taken over. The message names none of its members, so
// that it does not change while they stop.
func askToStopOldEtcd(w *planner.Planner, deadline time.Time, otherwise string) {
	p := reasons.StopSource.With("the source is copied, and clients cannot write until all of its members have stopped")
	p.Deadline = deadline
	w.Report(p.Then(otherwise).Do(reasons.StopFencedSource.With(takeovers.AdoptCommand(w.Cluster))).
		Blocking(planner.Everything).Brief())
}

// blockStartWhileOldEtcdRuns keeps the new cluster's first member from serving while the old etcd is still stopping, or
// has come back since the switch. The member then gets no Pod, or its etcd waits for the database lock that a helper
// Pod (the holder) keeps.
// Invariant: no new member serves while an old one answers.
func blockStartWhileOldEtcdRuns(w *planner.Planner, r *state.Reseed) {
	switch c := w.Cluster; {
	case !c.TakeoverAwaitsFirstMember(r):
		return
	case (r.Takeover.LaterWrites || takeovers.SourceOf(c).Revision > r.Takeover.Copy.Revision) &&
		c.Object.Spec.Adopt != nil:
		if !r.Takeover.LaterWrites {
			w.Ensure(steps.RecordLaterWrites{Record: r.Object})
		}
		w.Report(reasons.TakeoverRefused.With("no member starts: the source has come back after the switch, and has " +
			"accepted writes that the copy lacks").Do(reasons.KeepUsingSource).Blocking(planner.Everything).Brief())
	case seeding.MayStartWithDatabaseLocked(c):
		return
	case len(takeovers.SourceOf(c).Answering) > 0:
		askToStopOldEtcd(w, time.Time{}, "It has come back after the switch: if it has an alarm, do not disarm it")
	case len(takeovers.SourceOf(c).Unproven) > 0 && c.Now.Sub(takeovers.SourceOf(c).SilentSince) < drainTime:
		reportWaitForOpenStreams(w) // it may have come back and been stopped again
	default:
		return
	}
	w.End()
}

// undoTakeover cleans up after a canceled takeover. It deletes the copying Pod, and lifts the alarm that stops the old
// etcd's writes (the fence). The volume and the record stay until the user removes spec.adopt.takeOver, because the
// record keeps that same approval from stopping the writes again.
func undoTakeover(w *planner.Planner, r *state.Reseed) {
	t, source := r.Takeover, takeovers.SourceOf(w.Cluster)
	const activity, why = v1alpha1.ReasonTakingOver, "the takeover was canceled"
	switch {
	// Invariant: the alarm that stops the old etcd's writes is lifted only when no member can ever start from the copy,
	// and no Pod can raise the alarm again.
	case r.SeedPod != nil:
		deleteCopyingPod(w, r.SeedPod)
	case source.Answer != nil && (source.Answer.Fenced || !t.Lifted):
		intact := source.Answer.Fenced && t.Copy != nil && source.Answer.Revision >= t.Copy.Revision
		w.Propose(unconditional, steps.LiftFence{Record: r.Object, Intact: intact && !t.Lifted}, activity, why)
	case t.Trial != nil && !t.Lifted:
		w.WakeAfter(2 * sourcePoll)
		w.Report(reasons.SourceStillFenced.With(fmt.Sprintf("%s (%s), but the source may still reject writes, because "+
			"the operator cannot reach it: %s", why, t.Canceled, cmp.Or(source.Problem, source.Err))).
			Do(reasons.SourceStillFenced.Action).Blocking(planner.Everything).Brief())
	default:
		discardCanceledTakeover(w, r)
	}
}

// discardCanceledTakeover deletes the volume and the record of a canceled takeover, once the user has removed
// spec.adopt.takeOver.
func discardCanceledTakeover(w *planner.Planner, r *state.Reseed) {
	c, t, answer := w.Cluster, r.Takeover, takeovers.SourceOf(w.Cluster).Answer
	const activity, why = v1alpha1.ReasonTakingOver, "the takeover was canceled"
	present := r.Volume != nil && !r.Volume.Terminating
	switch final := r.HasVolume() && t.Copy != nil; {
	// Invariant: the final copy is deleted only if the old etcd has proven that it still has the same data.
	case final && (!t.Intact || answer == nil || answer.Revision < t.Copy.Revision):
		reportFinalCopyKept(w, r)
	// Invariant: the copy is deleted only once the user has removed the approval, because a shutdown of the old etcd may
	// still be under way.
	case takeovers.IsApproved(c, t.Trial):
		w.Report(reasons.TakeOverCanceled.With(why + ", and the source accepts writes again: " + t.Canceled).
			Suggest(takeovers.ReviewSourceUsersAdvice(t.Trial)).Do(reasons.RetryTakeover.With(takeovers.RetryCommand(c))).
			Blocking(planner.Everything).Brief())
	case present:
		w.Propose(unconditional, steps.DeleteVolume{Name: r.Volume.Name, UID: r.Volume.UID}, activity, why)
	case r.Volume != nil:
		w.Report(reasons.Wait(activity, why+", and PVC "+r.Volume.Name+" is being deleted").Blocking(planner.Everything))
	default:
		w.Propose(unconditional, steps.GiveUpRestore{Record: r.Object, UID: r.UID}, activity,
			"spec.adopt.takeOver was removed")
	}
}

// reportFinalCopyKept reports that the final copy of a canceled takeover is kept, until an administrator has checked
// that the old etcd lost no data. The alarm that stopped its writes may have been lifted by hand.
func reportFinalCopyKept(w *planner.Planner, r *state.Reseed) {
	w.Report(reasons.CopyKept.With("the takeover was canceled (" + r.Takeover.Canceled + ")").
		Then("The source may have lost data, because it is down, has an older revision or had lost the fence, so PVC " +
			r.Volume.Name + " is kept").
		Do(reasons.CheckSourceBeforeDeletingCopy.With(r.Takeover.Copy.Revision, w.Cluster.Object.Namespace, r.Volume.Name)).
		Blocking(planner.Everything).Brief())
}

// ReportUnattendedFence warns that the old etcd of a takeover may keep rejecting writes beyond spec.adopt.maxPause,
// because an earlier rule has ended the evaluation before Advance could finish or cancel the takeover.
func ReportUnattendedFence(w *planner.Planner) {
	r, blockers := w.Cluster.Takeover(), w.Blockers()
	if w.FenceAttended || r == nil || r.Takeover.Trial == nil || r.Takeover.Lifted || w.Cluster.Formed() ||
		len(blockers) == 0 {
		return
	}
	w.Report(reasons.SourceStillFenced.With("the source may be rejecting writes, and the operator can neither finish " +
		"nor cancel the takeover: " + blockers[0].Text()).Do(reasons.LiftFenceManually))
}

// deleteCopyingPod deletes the Pod of a canceled takeover.
func deleteCopyingPod(w *planner.Planner, s *state.SeedPod) {
	if !s.Terminating {
		w.Ensure(steps.DeleteHelper{Name: s.Pod, UID: s.UID})
	}
	p := reasons.CopyStillRunning.About(s.Pod).Do(reasons.ForceDeleteCopyPod.With(w.Cluster.Object.Namespace, s.Pod))
	w.Report(p.ShownAs(v1alpha1.ReasonTakingOver, p.Message).Blocking(planner.Everything))
}

package reasons

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// What happens while a cluster takes over a running etcd, its source.
var (
	_               = row(Cause{Reason: v1alpha1.ReasonTrialCopy, Requested: true, InProgress: true})
	_               = row(Cause{Reason: v1alpha1.ReasonTakingOver, Requested: true, InProgress: true})
	TakeOverReady   = row(Cause{Reason: v1alpha1.ReasonTakeOverReady, NeedsAction: true, Runbook: "take-over"})
	StopSource      = row(Cause{Reason: v1alpha1.ReasonStopSource, NeedsAction: true, Runbook: "take-over"})
	TakeoverRefused = row(Cause{
		Reason: v1alpha1.ReasonTakeOverRefused, NeedsAction: true, Runbook: "take-over",
	})
	// SourceUnreachable is TakeoverRefused for an error that the next attempt may not have.
	SourceUnreachable = TakeoverRefused.after(time.Minute)
	TakeOverCanceled  = row(Cause{
		Reason: v1alpha1.ReasonTakeOverCanceled, NeedsAction: true, Runbook: "take-over",
	})
	// CopyKept is TakeOverCanceled while the source may have lost data.
	CopyKept          = TakeOverCanceled.variant("", NoAction)
	SourceStillFenced = row(Cause{
		Reason: v1alpha1.ReasonSourceStillFenced, NeedsAction: true, Runbook: "take-over",
		Action: action("Start the source again, so that the operator can lift the fence"),
	})
	// CopyStillRunning is SourceStillFenced while the Pod that could set the fence again is terminating.
	CopyStillRunning = SourceStillFenced.after(30*time.Second).variant(
		"the takeover was canceled, and the fence is lifted once Pod %s has terminated", NoAction)
	SourceRunning = row(Cause{
		Reason: v1alpha1.ReasonSourceRunning, Runbook: "take-over",
		Message: "the source (cluster %s) responds again, although this cluster has replaced it, so its clients read " +
			"outdated data",
		Action: action("Stop it, and remove it from Helm or Git. " + returnedSource),
	})
	// SourceReachable is SourceRunning while an alias leads to the source, or to anything else but the members.
	SourceReachable = SourceRunning.variant("%s, outside this cluster, so some clients read outdated data or fail",
		SourceRunning.Action)
	_           = row(Cause{Reason: v1alpha1.ReasonRollingBack, Requested: true, InProgress: true})
	StartSource = row(Cause{
		Reason: v1alpha1.ReasonStartSource, NeedsAction: true, Runbook: "take-over",
		Message: "the rollback stops no member until the source responds with its data: %s",
	})
	// SourceLost is StartSource once the members have stopped.
	SourceLost = StartSource.variant(
		"clients cannot write: the members have stopped for the rollback, and the source does not respond: %s", NoAction)
	// RollBackOverdue is SourceStillFenced for a rollback that has begun to stop the members.
	RollBackOverdue = SourceStillFenced.variant(
		"clients cannot write: the rollback has not finished within spec.adopt.maxPause (%s)",
		action("Resolve what the condition Ready reports"))
	PreviousData = row(Cause{
		Reason: v1alpha1.ReasonPreviousData, NeedsAction: true, Runbook: "take-over",
		Message: "no member starts, because this cluster would be empty, and the etcd that it replaces has data in %s",
		Action: action("Start that etcd again, for example with the chart's last version, and take it over with " +
			"spec.adopt. To start empty instead, remove the annotation " + v1alpha1.AnnotationPreviousVolumes +
			", which previous.ignore=true does in the chart etcd-cluster"),
	})
	RolledBack = row(Cause{
		Reason: v1alpha1.ReasonRolledBack, NeedsAction: true, Runbook: "take-over",
		Message: "the source accepts writes again, from revision %s. This cluster never starts again, and only its " +
			"volumes and backups have the writes that it accepted",
		Action: action("Restart the source's clients, and delete this EtcdCluster once you no longer need those writes"),
	})
	Fenced = row(Cause{
		Reason: v1alpha1.ReasonFenced, NeedsAction: true, Degrades: true, Runbook: "take-over",
		Message: "another cluster is taking over this cluster's data or has done so, and has stopped all writes with the " +
			"alarm CORRUPT for the ID %s",
		Action: action("Finish or cancel the takeover at the EtcdCluster that has this ID in status.takeOver.fenceID. " +
			"Run etcdctl alarm disarm only if that cluster never started and no longer exists"),
	})
)

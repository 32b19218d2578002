package act

import (
	"context"
	"reflect"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// handlers has one row for each type of step. Only Do may reach them, because it first confirms the steps that need it.
var handlers = []handler{
	// The latch: the ConfigMap with the cluster's identity.
	onExecutor[steps.CreateLatch]((*Executor).beginBootstrap),
	on[steps.RestoreLatch](restoreLatch),
	on[steps.RestartBootstrap](restartBootstrap),
	onLatch(func(l *state.Latch, _ steps.FormLatch) { l.Formed = true }),
	onLatch(func(l *state.Latch, s steps.RecordVersion) { setVersion(l, s.Version) }),
	onLatch(func(l *state.Latch, s steps.SwitchVersion) { setVersion(l, s.Version) }),
	onLatch(func(l *state.Latch, s steps.RecordTemplate) { l.Template, l.Canaries = s.Template, s.Canaries }),
	onLatch(func(l *state.Latch, s steps.TrimLaunched) { l.Launched = without(l.Launched, s.Removed) }),
	onLatch(func(l *state.Latch, s steps.RecordLearners) { l.Learners = s.Backoff }),
	onLatch(func(l *state.Latch, s steps.RecordRaftSnapshot) { l.RaftSnapshot = s.Record }),
	onLatch(func(l *state.Latch, s steps.RecordStaleVoters) { l.StaleVoters = s.Members }),
	onLatch(func(l *state.Latch, s steps.RecordSnapshots) { l.Snapshots, l.Saving = s.Members, false }),

	// Requests to etcd.
	onExecutor[steps.AddLearner]((*Executor).addLearner),
	onExecutor[steps.Promote]((*Executor).promote),
	onExecutor[steps.RemoveMember]((*Executor).removeMember),
	onExecutor[steps.UpdatePeerURL]((*Executor).updatePeerURL),
	onExecutor[steps.MoveLeader]((*Executor).moveLeader),
	onExecutor[steps.EnableDowngrade]((*Executor).enableDowngrade),
	onExecutor[steps.CancelDowngrade]((*Executor).cancelDowngrade),
	onExecutor[steps.RaiseCorrupt]((*Executor).raiseCorrupt),
	onExecutor[steps.DisarmAlarm]((*Executor).disarm),
	onExecutor[steps.Defragment]((*Executor).defragment),
	onExecutor[steps.Compact]((*Executor).compact),
	onExecutor[steps.PadLog]((*Executor).padLog),
	onExecutor[steps.AddRaftEntry]((*Executor).addRaftEntry),
	onExecutor[steps.HashData]((*Executor).hashData),

	// The members' Pods and PVCs.
	on[steps.StartMembers](startMembers),
	on[steps.DeletePod](deletePod),
	on[steps.DeleteVolume](deleteVolume),
	on[steps.ApplyPodMetadata](applyPodMetadata),
	on[steps.PatchPod](patchPod),
	on[steps.ResizePod](resizePod),
	onExecutor[steps.ResizeVolumes]((*Executor).resizeVolumes),

	// Pods that ask for a node. DeleteHelper deletes them.
	onExecutor[steps.CreatePlaceholder]((*Executor).createPlaceholder),

	// What the members' Pods and PVCs record.
	on[steps.Seal](seal),
	on[steps.Adopt](setPodOwner),
	on[steps.MarkVoter](markVoter),
	on[steps.UpdateStart](updateStart),
	on[steps.Retire](retire),
	on[steps.Resume](resume),
	on[steps.RecordRetired](recordRetired),
	on[steps.RecordPlacement](recordPlacement),
	on[steps.RecordDrain](recordDrain),
	on[steps.RecordVolumeVersion](recordVolumeVersion),
	on[steps.RecordPeerURL](recordPeerURL),
	on[steps.RecordSizeInSpec](recordSizeInSpec),
	on[steps.RecordCopies](recordCopies),
	on[steps.RecordCompared](recordCompared),
	on[steps.RecordSurge](recordSurge),

	// Which Pods get clients.
	on[steps.LabelForClients](labelForClients),
	onExecutor[steps.Withdraw]((*Executor).withdraw),
	on[steps.ReopenServices](reopenServices),
	on[steps.Readmit](readmit),

	// Supporting objects.
	onExecutor[steps.ApplyServices]((*Executor).applyServices),
	onExecutor[steps.ApplyPeerAddresses]((*Executor).applyPeerAddresses),
	on[steps.ApplyEndpointSlices](applyEndpointSlices),
	on[steps.ApplyDisruptionBudget](applyPDB),
	on[steps.ApplyNetworkPolicy](applyNetworkPolicy),
	onExecutor[steps.ApplyMetadata]((*Executor).applyMetadata),
	on[steps.ApplyOwners](applyOwners),

	// Certificates.
	on[steps.SetAuthority](setCA),
	onExecutor[steps.RequestCertificates]((*Executor).requestCertificates),
	on[steps.PublishCertificate](publishCertificate),
	on[steps.RefreshCertificates](refreshCertificates),
	on[steps.PublishTrust](publishTrust),
	on[steps.PruneTrust](pruneTrust),

	// Restore, recovery and takeover, which all fill a new volume. No step deletes or changes an old volume, apart from
	// marking it as kept.
	on[steps.InspectVolume](inspectVolume),
	on[steps.InspectArchive](inspectArchive),
	on[steps.HoldVolume](holdVolume),
	on[steps.DeleteHelper](deleteHelper),
	onExecutor[steps.BeginRecovery]((*Executor).beginRecovery),
	on[steps.Salvage](salvage),
	on[steps.ChooseRestoreVersion](chooseRestoreVersion),
	on[steps.RecordSalvaged](recordSalvaged),
	on[steps.SwitchCluster](switchCluster),
	on[steps.KeepFormerVolumes](keepFormerVolumes),
	on[steps.GiveUpRestore](giveUpRestore),
	on[steps.FinishRecovery](finishRecovery),

	// Takeover. Only LiftFence and ResumeSource change the source.
	on[steps.BeginTakeOver](beginTakeOver),
	on[steps.RecordFinalCopy](recordFinalCopy),
	on[steps.CancelTakeOver](cancelTakeOver),
	onExecutor[steps.LiftFence]((*Executor).liftFence),
	on[steps.RecordReturn](recordReturn),
	onExecutor[steps.ResumeSource]((*Executor).resumeSource),
	onTakeover(func(t *state.Takeover, s steps.RecordFence) { t.FencedAt = s.At.UTC() }),
	onTakeover(func(t *state.Takeover, _ steps.RecordLaterWrites) { t.LaterWrites = true }),
	onTakeover(func(t *state.Takeover, _ steps.RecordRollBack) { t.RolledBack = true }),
}

// execute runs the handler of a step. The caller must have confirmed the step, if it needs that.
func (e *Executor) execute(ctx context.Context, c *state.Cluster, step steps.Step) error {
	for _, h := range handlers {
		if h.step == reflect.TypeOf(step) {
			return h.do(e, ctx, c, step)
		}
	}
	return noExecutor(step)
}

// Steps returns the names of all types of steps.
func Steps() []string {
	var names []string
	for _, h := range handlers {
		names = append(names, h.step.Name())
	}
	return names
}

// handler executes the steps of one type.
type handler struct {
	step reflect.Type
	do   func(*Executor, context.Context, *state.Cluster, steps.Step) error
}

// onExecutor handles a step with a method of the Executor, which also has the etcd clients and the memory.
func onExecutor[S steps.Step](do func(*Executor, context.Context, *state.Cluster, S) error) handler {
	return handler{reflect.TypeFor[S](), func(e *Executor, ctx context.Context, c *state.Cluster, s steps.Step) error {
		return do(e, ctx, c, s.(S))
	}}
}

// on handles a step that only needs Kubernetes.
func on[S steps.Step](do func(context.Context, *writer, *state.Cluster, S) error) handler {
	return onExecutor(func(e *Executor, ctx context.Context, c *state.Cluster, s S) error {
		return do(ctx, e.writer(c), c, s)
	})
}

// onLatch handles a step that only changes fields of the latch, the ConfigMap with the cluster's identity.
func onLatch[S steps.Step](change func(*state.Latch, S)) handler {
	return on(func(ctx context.Context, w *writer, c *state.Cluster, s S) error {
		return changeLatch(ctx, w, c, func(l *state.Latch) state.Latch { change(l, s); return *l })
	})
}

// onTakeover handles a step that only changes fields of the takeover's record.
func onTakeover[S steps.Step](change func(*state.Takeover, S)) handler {
	return on(func(ctx context.Context, w *writer, c *state.Cluster, s S) error {
		return changeTakeover(ctx, w, c, func(t *state.Takeover) { change(t, s) })
	})
}

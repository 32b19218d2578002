package agreement

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// SaveRaftSnapshots makes the members save the snapshots that keep etcd 3.6 from forgetting membership changes.
//
// Invariant: no member is added, removed or restarted before the first snapshot, except in a repair. A repair only
// waits for one attempt, because the steps added with Ensure run before the repair's step.
func SaveRaftSnapshots(w *planner.Planner) {
	c := w.Cluster
	if !c.Formed() {
		return
	}
	if _, starts := w.Step().(steps.StartMembers); starts {
		return // that is more urgent, and may write the latch
	}
	const why = "etcd 3.6 could otherwise forget a membership change"
	task := c.SnapshotTask()
	recorded := task.Record == c.Latch.RaftSnapshot
	if !recorded {
		w.Ensure(steps.RecordRaftSnapshot{Record: task.Record})
	} else if task.Enable && !health.LacksFormerVoter(c) {
		w.Propose(planner.Membership, steps.EnableDowngrade{Target: state.SnapshotDowngrade, Save: true},
			v1alpha1.ReasonSavingRaftSnapshots, "that forces raft snapshots, and "+why)
	}
	// Padding entries bring a snapshot closer only if they follow the recorded raft index. A repair cannot wait until that
	// index is recorded.
	beforeRepair := task.Wait && (w.Step() != nil || health.LacksFormerVoter(c))
	if task.Entries > 0 && (beforeRepair || (recorded && w.Step() == nil)) {
		w.Ensure(steps.PadLog{Entries: task.Entries})
		w.WakeAfter(planner.PollInterval)
	}
	if task.Wait && !health.LacksFormerVoter(c) {
		// A note leaves a cluster at rest Ready. A rule whose step is held reports that itself.
		w.Report(reasons.Note(v1alpha1.ReasonSavingRaftSnapshots, "the members are saving raft snapshots, because "+why))
		w.Forbid(planner.Membership)
		w.WakeAfter(planner.PollInterval)
	}
}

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
// Invariant: no member is added, removed or restarted before the first snapshot, except in a repair. A repair waits for
// only one attempt to trigger the snapshot: that attempt is added with Ensure, and so runs just before the repair's
// step.
func SaveRaftSnapshots(w *planner.Planner) {
	c := w.Cluster
	if !c.Formed() {
		return
	}
	if _, starts := w.Step().(steps.StartMembers); starts {
		return // starting members is more urgent, and may also write the bootstrap ConfigMap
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
	// etcd saves a snapshot after a number of raft entries, so filler entries are added to trigger one. They help only if
	// they follow the recorded raft index, but a repair cannot wait until that index is recorded.
	beforeRepair := task.Wait && (w.Step() != nil || health.LacksFormerVoter(c))
	if task.Entries > 0 && (beforeRepair || (recorded && w.Step() == nil)) {
		w.Ensure(steps.PadLog{Entries: task.Entries})
		w.WakeAfter(planner.PollInterval)
	}
	if task.Wait && !health.LacksFormerVoter(c) {
		// This is only a note, so that an idle cluster stays Ready. A later rule whose step is blocked reports its own wait.
		w.Report(reasons.Note(v1alpha1.ReasonSavingRaftSnapshots, "the members are saving raft snapshots, because "+why))
		w.Forbid(planner.Membership)
		w.WakeAfter(planner.PollInterval)
	}
}

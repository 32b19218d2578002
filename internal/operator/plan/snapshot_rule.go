package plan

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// raftSnapshots makes the members save the snapshots that keep etcd 3.6 from forgetting membership changes.
//
// Invariant: no member is added, removed or restarted before the first snapshot, except in a repair. A repair only
// waits for one attempt, because ensures run before the step.
func raftSnapshots(w *planner) {
	c := w.c
	if !c.Formed() {
		return
	}
	if _, starts := w.step().(steps.StartMembers); starts {
		return // that is more urgent, and may write the latch
	}
	const why = "etcd 3.6 could otherwise forget a membership change"
	task := c.SnapshotTask()
	recorded := task.Record == c.Latch.RaftSnapshot
	if !recorded {
		w.ensure(steps.RecordRaftSnapshot{Record: task.Record})
	} else if task.Enable && !repairing(c) {
		w.propose(membership, steps.EnableDowngrade{Target: state.SnapshotDowngrade, Save: true},
			v1alpha1.ReasonSavingRaftSnapshots, "that forces raft snapshots, and "+why)
	}
	// Entries count only after the recorded index. A repair cannot wait for that record.
	beforeRepair := task.Wait && (w.step() != nil || repairing(c))
	if task.Entries > 0 && (beforeRepair || recorded && w.step() == nil) {
		w.ensure(steps.PadLog{Entries: task.Entries})
		w.wakeAfter(learnerPoll)
	}
	if task.Wait && !repairing(c) {
		// A note leaves a cluster at rest Ready. A rule whose step is held reports that itself.
		w.report(reasons.Note(v1alpha1.ReasonSavingRaftSnapshots, "the members are saving raft snapshots, because "+why))
		w.hold(membership)
		w.wakeAfter(learnerPoll)
	}
}

//go:build integration

package sequences

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// observe returns what the operator would see.
func (w *world) observe(ctx context.Context) *state.Cluster {
	c := &state.Cluster{Object: w.object(w.count), Latch: &w.latch, Now: time.Now()}
	for _, m := range w.members {
		seen := state.Member{
			Slot: m.slot, Name: m.Name, ID: m.id, Listed: true, Learner: m.learner, Volume: &state.Volume{Version: release(m.minor)},
		}
		if m.client != nil {
			s, err := w.operator(m).Status(ctx)
			seen.Pod = &state.Pod{Version: release(m.minor), SnapshotCount: int64(m.count)}
			seen.Probe = state.Probe{
				Answered: err == nil, MemberID: s.MemberID, Version: s.Version, Leader: s.Leader, Term: s.Term,
				Committed: s.Committed, Applied: s.Applied, StorageVersion: s.StorageVersion, DowngradeTarget: s.DowngradeTarget,
			}
			if s.Leader != 0 {
				seen.Health = state.Healthy
			}
			if s.Leader == m.id {
				c.Etcd.ClusterVersion, err = w.operator(m).ClusterVersion(ctx)
				c.Etcd.Listed, c.Etcd.Leader = err == nil, m.id
			}
		}
		c.Members = append(c.Members, seen)
	}
	return c
}

// awaitState waits until every member that serves is healthy, and the cluster meets a condition.
func (w *world) awaitState(what string, met func(*state.Cluster) bool) (c *state.Cluster) {
	w.await(what, func(ctx context.Context) error {
		c = w.observe(ctx)
		return unless(c.Etcd.Listed && met(c) &&
			every(c, func(m state.Member) bool { return m.Pod == nil || m.Health == state.Healthy }))
	})
	return c
}

func every(c *state.Cluster, is func(state.Member) bool) bool {
	return !slices.ContainsFunc(c.Members, func(m state.Member) bool { return !is(m) })
}

func (w *world) healthyState() *state.Cluster {
	return w.awaitState("the members have a leader", func(*state.Cluster) bool { return true })
}

// reconcile does what the product's precaution says, until the next step may be taken.
func (w *world) reconcile(mayContinue func(state.SnapshotTask) bool) {
	for done := !w.wanted || !w.managed; !done; {
		w.await("the precaution is taken", func(ctx context.Context) error {
			c := w.healthyState()
			task := c.SnapshotTask()
			w.latch.RaftSnapshot = task.Record
			if c.DowngradeTarget() != "" && !task.Downgrading && !w.downgrading {
				return cmp.Or(w.operator(w.voters()[0]).CancelDowngrade(ctx), errNotYet)
			}
			if err := w.carryOut(ctx, task); err != nil {
				return err
			}
			if done = mayContinue(task); done || task.Entries > 0 { // new entries are progress, and renew the deadline
				return nil
			}
			return fmt.Errorf("the task is %+v", task)
		})
	}
}

func (w *world) carryOut(ctx context.Context, task state.SnapshotTask) (err error) {
	var voters []etcd.Client
	for _, m := range w.voters() {
		voters = append(voters, w.operator(m))
	}
	interrupted := len(w.deferred["precaution"]) > 0 && (task.Entries > 0 || task.Downgrading)
	switch {
	case interrupted:
		err = cmp.Or(etcd.PadLog(ctx, voters, task.Entries/2), errNotYet)
		w.reach("precaution")
	case task.Enable:
		err = voters[0].EnableDowngrade(ctx, state.SnapshotDowngrade)
	default:
		err = etcd.PadLog(ctx, voters, task.Entries)
	}
	return err
}

func planned(task state.SnapshotTask) bool  { return !task.Wait }
func repair(state.SnapshotTask) bool        { return true }
func finished(task state.SnapshotTask) bool { return !task.Wait && task.Entries == 0 }

// podCount is the snapshot count of a new Pod for a member that has data.
func (w *world) podCount(m *server) int {
	if m.learner {
		return w.count
	}
	c := w.observe(w.t.Context())
	if most := int(c.MaxSnapshotCount()); w.wanted && w.managed && most != 0 && w.count > most {
		return most
	}
	return max(w.count, int(c.MinSnapshotCount()))
}

// lowerCounts restarts the members whose snapshot count is too high for an upgrade.
func (w *world) lowerCounts() {
	c := w.observe(w.t.Context())
	for i, m := range w.members {
		if w.wanted && w.managed && c.ExceedsMaxSnapshotCount(c.Members[i]) {
			w.recreate(m)
		}
	}
}

// manage begins the precautions. A cluster with a past may already have a wrong snapshot on disk, which a crash would
// expose whatever the operator does. So there the first precaution is not interrupted.
func (w *world) manage(int) {
	if w.managed = true; len(w.played) > creationSteps+1 {
		faults := w.deferred["precaution"]
		delete(w.deferred, "precaution")
		w.reconcile(planned)
		w.deferred["precaution"] = faults
	}
}

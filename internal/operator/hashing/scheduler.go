// Package hashing schedules the hashes that compare the members' data. A member applies no writes while it hashes, so
// an observation only lists the tasks that are due, and the step HashData starts one.
package hashing

import (
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// retryTime is the least time between a failure and the next attempt.
const retryTime = 10 * time.Second

// Scheduler remembers the hashes of one cluster. Only that cluster's reconcile may call its methods.
type Scheduler struct {
	// results are by the key of their task. Deleting one also discards what a running task will find.
	results map[string]*result
	// turn counts the hash intervals up to the last comparison, and revision is the cluster's revision at that time.
	turn, revision int64
	// dueSince is zero unless a comparison of running members is due, or has found a difference.
	dueSince time.Time
	// suspected is false if that comparison is only due for its turn.
	suspected bool
}

// Readings are what the scheduler needs to know besides the observation.
type Readings struct {
	// Operation returns the state of the background call with a task's key.
	Operation func(key string) etcd.Operation
	// Compacted reports whether the member is known to have compacted the revision.
	Compacted func(m state.Member, revision int64) bool
}

// result is set in the background. It has a hash for each of the task's processes, or none.
type result = atomic.Pointer[hashes]

type hashes map[process]state.Hash

// process identifies what was hashed. After a restart, a member may read other data from its volume.
type process struct {
	member    uint64
	container string
}

func processOf(m state.Member) process { return process{m.ID, m.Pod.ContainerID} }

func (h hashes) allEqual() bool {
	return len(slices.Compact(slices.Collect(maps.Values(h)))) <= 1
}

func (s *Scheduler) hashesOf(key string) hashes {
	if r := s.results[key]; r != nil && r.Load() != nil {
		return *r.Load()
	}
	return nil
}

// Update adds the known hashes and the tasks that are due to an observation, whose health must have been assessed.
func (s *Scheduler) Update(c *state.Cluster, read Readings) {
	s.hashDuringAlarm(c, read)
	if c.DataDiffers() {
		c.AssessMemberHealth() // if the alarm names no member, only those with the majority's hash are healthy
	}
	s.decideComparison(c, read)
	s.compareVoters(c, read.Operation(comparisonKey))
}

// request lists a task as due, unless it is running or has failed within the retry time. Read last before the task's
// hashes, or a task that ends in between runs twice. It reports whether hashes are to be expected.
func (s *Scheduler) request(c *state.Cluster, task state.HashTask, last etcd.Operation, retry time.Duration) bool {
	if last.Running || (last.Err != nil && c.Now.Sub(last.Ended) < retry) {
		return last.Running
	}
	delete(s.results, task.Key)
	c.Etcd.HashesDue = append(c.Etcd.HashesDue, task)
	return true
}

// newTask hashes the leader last. It hashes up to the highest revision, because a member that has lost its last writes
// agrees with the others at the lowest.
func newTask(c *state.Cluster, key string, method state.HashMethod, members []state.Member) state.HashTask {
	task := state.HashTask{Key: key, Method: method}
	first := slices.IndexFunc(members, func(m state.Member) bool { return m.ID == c.Etcd.Leader }) + 1
	for _, m := range slices.Concat(members[first:], members[:first]) {
		task.Members, task.Revision = append(task.Members, m.ID), max(task.Revision, m.Probe.Revision)
	}
	return task
}

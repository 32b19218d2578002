package plan

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

const (
	// joinPoll is the shortest interval at which a learner is checked until it serves. It grows to learnerPoll.
	joinPoll = 100 * time.Millisecond
	// worthRestart is how long a learner must still have to wait for a restart to be faster.
	worthRestart = 3 * time.Second
	// retryTime is how long after a timeout the next attempt may still succeed. Start times are rounded to seconds.
	retryTime = 2 * time.Second
	// smallDatabase is the size up to which a restart costs next to nothing. A restarted member reads its database,
	// and the others block writes while they hash theirs for it. With 500 MB that took longer than the wait.
	smallDatabase = 100 << 20
)

// lostPublish restarts a learner that has its data but does not serve. A starting etcd publishes itself through raft,
// and serves once it has applied that entry. The leader commits the entry before it creates the snapshot, so the
// learner never applies it, and tries again only after a timeout (etcd server/etcdserver/server.go, publishV3).
//
// Invariant: a learner has no vote and no clients, and its data outlives the container. Until the new container runs
// and answers, it is not healthy (state.Member.Outlived), so its promotion needs the same proof as without a restart.
func lostPublish(w *planner) {
	c := w.c
	l := c.Learner()
	if l == nil || !c.Etcd.Listed || l.Pod == nil || l.Pod.Voter ||
		!l.Pod.Running || l.Probe.Answered || l.Pod.RunningFor >= time.Minute {
		return
	}
	w.wakeAfter(min(max(joinPoll, l.Pod.RunningFor/30), learnerPoll))
	if l.Joining() && l.Process.SnapshotApplied && l.Pod.ImageAlias != "" && restartSavesTime(c, l.Pod) {
		w.propose(creation, steps.RestartLearner{Member: l.Name, PodUID: l.Pod.UID, Image: l.Pod.ImageAlias},
			v1alpha1.ReasonScalingUp, "it has its data, and serves sooner after a restart")
	}
}

// restartSavesTime reports whether the database is small, and the Pod's etcd is neither about to publish itself again
// nor has just done so (etcd server/config, ReqTimeout).
func restartSavesTime(c *state.Cluster, p *state.Pod) bool {
	if slices.ContainsFunc(c.Voters(), func(m state.Member) bool { return m.Probe.DBSize > smallDatabase }) {
		return false
	}
	election := time.Second
	if e := c.Object.Spec.Etcd; e != nil && e.ElectionTimeout != nil {
		election = max(0, e.ElectionTimeout.Duration)
	}
	timeout := 5*time.Second + 2*election
	attempt := p.RunningFor % timeout
	return timeout-attempt >= worthRestart && (p.RunningFor < timeout || attempt >= retryTime)
}

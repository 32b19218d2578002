package plan

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// joinPoll is the shortest interval at which a learner is checked until it serves. It grows to learnerPoll.
	joinPoll = 100 * time.Millisecond
	// worthRestart is how long a learner must still have to wait for a restart to be faster. The data reloads faster
	// than it first arrived, which was within the same timeout.
	worthRestart = 3 * time.Second
)

// lostPublish restarts a learner that has its data but does not serve. A starting etcd publishes itself through raft,
// and serves once it has applied that entry. The leader commits the entry before it creates the snapshot, so the
// learner never applies it, and tries again only after a timeout (etcd server/etcdserver/server.go, publishV3).
//
// Invariant: a learner has no vote and no clients, and its data outlives the container. Until the new container runs
// and answers, it is not healthy (state.Member.Outlived), so its promotion needs the same proof as without a restart.
func lostPublish(w *walk) {
	c := w.c
	l := c.Learner()
	if l == nil || !c.Etcd.Listed || l.Pod == nil || l.Pod.Voter ||
		!l.Pod.Running || l.Probe.Answered || l.Pod.RunningFor >= time.Minute {
		return
	}
	w.wakeAfter(min(max(joinPoll, l.Pod.RunningFor/30), learnerPoll))
	if l.Joining() && l.Process.SnapshotApplied && l.Pod.ImageAlias != "" && publishesIn(c, l.Pod) >= worthRestart {
		w.propose(creation, RestartLearner{Member: l.Name, PodUID: l.Pod.UID, Image: l.Pod.ImageAlias},
			v1alpha1.ReasonScalingUp, "it has its data, and serves sooner after a restart")
	}
}

// publishesIn is how long until the Pod's etcd tries again to publish itself (etcd server/config, ReqTimeout).
func publishesIn(c *state.Cluster, p *state.Pod) time.Duration {
	election := time.Second
	if e := c.Object.Spec.Etcd; e != nil && e.ElectionTimeout != nil {
		election = max(0, e.ElectionTimeout.Duration)
	}
	timeout := 5*time.Second + 2*election
	return timeout - p.RunningFor%timeout
}

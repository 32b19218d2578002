package agreement

import (
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// recordCompared records that the data of these members no longer awaits a comparison, which turns etcd's initial
// corruption check on for their later containers.
func recordCompared(w *planner.Planner, members []state.Member) {
	if w.Cluster.TooLargeToHash() {
		return // see turnOffInitialCheck
	}
	for _, m := range members {
		if p := m.Pod; p != nil && p.AwaitsComparison && !p.Terminating {
			w.Ensure(steps.RecordCompared{Member: m.Name, PodUID: p.UID, Container: p.ContainerID})
		}
	}
}

// turnOffInitialCheck turns off etcd's initial corruption check, and the comparison that replaces it, once the database
// is too large to hash. That includes a member that is down, because the kubelet restarts it without the operator.
//
// Invariant: no start makes the peers hash a large database, but a member that the check has refused stays refused.
func turnOffInitialCheck(w *planner.Planner) {
	if !w.Cluster.TooLargeToHash() {
		return
	}
	for _, m := range w.Cluster.Members {
		p := m.Pod
		if p == nil || p.Terminating || m.RefusedByInitialCheck() {
			continue
		}
		if p.CheckEnabled || p.AwaitsComparison {
			w.Ensure(steps.RecordCompared{Member: m.Name, PodUID: p.UID, Container: p.ContainerID, TooLarge: true})
		}
	}
}

package sim

import (
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/etcdmodel"
)

// sequenceActions are several things in a row.
func sequenceActions(w *world) []action {
	upTo := func(r *draws, most int) period { return drawPeriod(r, w, 1, most) }
	return []action{
		{"a fault is due at a certain call", 2, always, func(r *draws) { w.faults = append(w.faults, drawTargeted(r, w)) }},
		{"two operators bootstrap at once", 1, secondOperator, func(*draws) { w.race() }},
		{"operators reach only one member for a while", 1, always, func(r *draws) {
			w.untilLed()
			if pod := anyPod(r, w); pod != nil {
				w.hideAllBut(pod, upTo(r, 8))
			}
		}},
		{"the user scales down and thinks better of it", 1, always, func(r *draws) {
			w.thinkBetter(upTo(r, 10), number(r, "late", 1, 3))
		}},
		{"a Pod is evicted in the middle of a removal", 1, always, func(r *draws) {
			w.evictDuringRemoval(number(r, "Pod", 1, 5), upTo(r, 12))
		}},
		{"the watch of a kind stands still", 1, always, func(r *draws) {
			w.standStill(pick(r, "kind", watched()), upTo(r, 8))
		}},
	}
}

// durableSequences are those that only a cluster with volumes survives.
func durableSequences(w *world) []action {
	how := func(r *draws) mishap {
		return pick(r, "how", []mishap{pvcDeleted, volumeWiped})
	}
	return []action{
		{"all nodes lose power, and a volume its data", 2, durable, func(r *draws) {
			w.untilLed()
			if pod := anyPod(r, w); pod != nil {
				w.outage(pod, how(r), number(r, "alone", 2, 6), number(r, "together", 0, 10))
			}
		}},
		{"a volume loses its data while the cluster sleeps", 2, durable, func(r *draws) {
			if pod := anyPod(r, w); pod != nil {
				w.loseAsleep(pod, how(r), drawPeriod(r, w, 2, 12))
			}
		}},
	}
}

// calls of operators at which something is most likely to go wrong.
func calls() []string {
	return []string{
		"create ConfigMap " + metadata.LatchName(clusterName), "update ConfigMap " + metadata.LatchName(clusterName),
		"create Pod", "create PersistentVolumeClaim", "patch Pod", "patch PersistentVolumeClaim", "delete Pod",
		"delete PersistentVolumeClaim", "apply PodDisruptionBudget", string(etcdmodel.MethodAddLearner),
		string(etcdmodel.MethodPromote), string(etcdmodel.MethodRemove), string(etcdmodel.MethodMoveLeader),
	}
}

// drawTargeted draws a fault, or the eviction of a Pod, at a certain call.
func drawTargeted(r *draws, w *world) fault {
	at := pick(r, "call", calls())
	if pod := pick(r, "evicted Pod", []int{0, 0, 0, 0, 0, 1, 2, 3, 4, 5}); pod > 0 {
		return aim(r, w, fault{evicted: pod, at: at}, 3)
	}
	return drawFault(r, w, at, 3)
}

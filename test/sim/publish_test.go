package sim

import "time"

// publishActions add members, which miss their own publish entry as they do when they join by snapshot. The members
// that they remove have time to drain.
func publishActions(w *world) []action {
	return []action{{"members join", 8, always, func(r *draws) {
		w.kube.patchLag = pick(r, "kubelet's delay", []int{0, 1, 12})
		w.store.podGrace = 30 * time.Second
		scale(w, pick(r, "replicas", []int32{5, 5, 3, 3, 7}))
		w.workFor(drawPeriod(r, w, 1, 30))
	}}}
}

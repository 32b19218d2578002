package plan

import (
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// holdVolume keeps a holder next to the Pod that fills the volume of r. Nothing waits for it: without one, the first
// member only starts later.
func (w *planner) holdVolume(r *state.Recovery) {
	c, h, node := w.c, w.c.Holder, ""
	if needsHolder(r) && r.Salvage != nil && !r.Salvage.Terminating {
		node = r.Salvage.Node
	}
	switch {
	case h == nil && node != "" && takesPods(c, node):
		w.ensure(steps.HoldVolume{Volume: r.Volume.Name, Node: node, Lock: needsLock(c, r)})
	case h == nil:
	case !needsHolder(r) || !h.Holds(r.Volume) || node != "" && node != h.Node:
		w.deleteHolder()
	}
}

// handOverVolume deletes the holder once the first member no longer needs it, which also releases its lock.
// Invariant: a new volume stays attached from the copy to the first member.
func (w *planner) handOverVolume() {
	if w.c.Holder == nil {
		return
	}
	if left := handoverEnd(w.c).Sub(w.c.Now); left > 0 {
		w.wakeAfter(left)
		return
	}
	w.deleteHolder()
}

func (w *planner) deleteHolder() {
	if h := w.c.Holder; h != nil && !h.Terminating {
		w.ensure(steps.DeleteHelper{Name: h.Pod, UID: h.UID})
	}
}

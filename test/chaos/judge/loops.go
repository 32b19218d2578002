package judge

import (
	"time"

	"github.com/quorate/quorate/test/chaos/history"
)

// No plan has enough faults to explain a step that succeeds loopSteps times within loopTime.
const (
	loopSteps = 10
	loopTime  = time.Minute
)

// checkLoops finds rules that undo each other's steps. Such a loop may end by itself, before any deadline.
func (v *Verdict) checkLoops(h *history.History) {
	done := map[string][]time.Duration{}
	for _, act := range h.Acts {
		done[act.What] = append(done[act.What], act.At)
		if times := done[act.What]; len(times) >= loopSteps && act.At-times[len(times)-loopSteps] < loopTime {
			v.find(Loop, act.At, "the step %q ran %d times within %s", act.What, loopSteps, loopTime)
			return
		}
	}
}

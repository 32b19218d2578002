package plan

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// awaitsResizer reports whether the PVC asks for an expansion that nothing has taken up. A resizer sets a condition as
// soon as it begins. The default storage of kind, k3s and minikube has none, even if its class allows expansion.
func awaitsResizer(v state.Volume) bool {
	return v.Growing() && v.Growth.Waiting == "" && !v.Growth.Failed
}

// reportMissingResizer asks for new volumes once the grace period is over, because a request cannot be lowered to the
// capacity again. It names one member at a time.
func (w *planner) reportMissingResizer() {
	c := w.c
	waiting := c.MembersWith(func(m state.Member) bool {
		return m.Volume != nil && !m.Volume.Terminating && awaitsResizer(*m.Volume)
	})
	takenUp := func(v state.Volume) bool { return v.Growing() && !awaitsResizer(v) }
	if len(waiting) == 0 || c.Hibernated() || slices.ContainsFunc(livingVolumes(c), takenUp) {
		return
	}
	w.report(reasons.VolumeNotExpanded.With(namesOf(waiting)).
		Do(reasons.VolumeNotExpanded.Action.With(askCommand(c, waiting[0]))))
}

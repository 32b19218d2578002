package space

import (
	"cmp"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// ModifyVolumes gives the bound PVCs the spec's VolumeAttributesClass, and reports the disks that lack it. It blocks
// nothing, because a provider may need hours. A PVC is changed once: its driver retries with a backoff of its own.
func ModifyVolumes(w *planner.Planner) {
	c := w.Cluster
	step := steps.ModifyVolumes{Class: ptr.Deref(c.Object.Spec.Storage.VolumeAttributesClassName, "")}
	if step.Class == "" {
		return
	}
	var unmodified []state.Volume
	for _, v := range volumes.InUse(c) {
		switch bound := v.Capacity > 0 && !v.PVGone; {
		case !bound, isAbandonedByRecovery(c, v):
		case v.Attributes.Requested != step.Class:
			step.PVCs = append(step.PVCs, steps.PVC{Name: v.Name, UID: v.UID})
		case v.Attributes.Current != step.Class:
			unmodified = append(unmodified, v)
		}
	}
	if len(step.PVCs) > 0 {
		w.Ensure(step)
	}
	if len(unmodified) > 0 {
		w.Report(describeModification(c, slices.MaxFunc(unmodified, byUrgency)))
	}
}

func byUrgency(a, b state.Volume) int {
	return cmp.Compare(a.Attributes.Modification, b.Attributes.Modification)
}

// describeModification does not quote the driver's error, which can differ with each attempt, and would then rewrite
// the status.
func describeModification(c *state.Cluster, v state.Volume) reasons.Problem {
	class := v.Attributes.Requested
	switch v.Attributes.Modification {
	case state.ModificationInProgress:
		return reasons.VolumeModifying.About(class)
	case state.ModificationFailing:
		return reasons.VolumeModificationFailing.About(class)
	case state.ModificationPending:
		return reasons.VolumeModificationPending.About(class)
	case state.ModificationInfeasible:
		return reasons.VolumeModificationInfeasible.About(class).
			Do(reasons.ChooseOtherAttributesClass.With(c.Object.Namespace, v.Name))
	default:
		return reasons.VolumeModificationNotBegun.About(class)
	}
}

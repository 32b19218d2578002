package plan

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// volumeGrowth expands the volumes to the size in the spec and, with storage.maxSize, as far as needed. It runs
// regardless of other waits, even for members that are down and without quorum, because a full volume may be the cause.
// It never shrinks a volume: members are relocated for that (space_volume_shrinking_facts.go).
func volumeGrowth(w *planner) {
	c := w.c
	if c.Ephemeral() {
		return
	}
	size := presentSize(c)
	if shrinking(c) && fit(c) != dataTooLarge {
		size = specSize(c)
	}
	step := steps.ResizeVolumes{Size: size, Why: "storage.size asks for it"}
	if size > specSize(c) {
		step.Why = "all volumes must have the same size"
	}
	if due := w.automaticGrowth(size); due.to > size {
		step = steps.ResizeVolumes{Size: due.to, Full: due.full, Why: due.why}
	}
	step.SizeInSpec = largestInSpec(c)
	for _, v := range livingVolumes(c) {
		// Kubernetes only changes the request of a bound PVC, and only lowers it while it stays above the capacity.
		asks := v.Request < step.Size || v.Request > step.Size && v.Capacity < step.Size
		if asks && v.Capacity > 0 {
			step.PVCs = append(step.PVCs, steps.PVC{Name: v.Name, UID: v.UID, Request: v.Request})
		}
	}
	if len(step.PVCs) > 0 {
		w.ensure(step)
	} else {
		w.recordSizeInSpec()
	}
	w.reportGrowth()
	w.reportMissingResizer()
	w.reportShrinking()
}

// automaticGrowth is the growth that is due. There is none while volumes are still being expanded. Growth that is
// needed but not allowed is reported.
func (w *planner) automaticGrowth(size int64) growth {
	c := w.c
	if growing(c) {
		return growth{}
	}
	due := dueGrowth(c, size)
	switch {
	case due.why == "":
	case maxSize(c) == 0 && due.full:
		w.reportFullVolumes(reasons.LetVolumesGrow.With(largerVolumes(c)))
	case maxSize(c) == 0:
	case due.stuck && due.full:
		w.reportFullVolumes(reasons.RaiseReachedMaxSize)
	case due.stuck:
		w.report(reasons.Note(v1alpha1.ReasonVolumeGrowing, due.why).Suggest(reasons.RaiseMaxSizeOrDelete))
	default:
		return due
	}
	return growth{}
}

// reportGrowth reports the expansions in progress, and what Kubernetes says about them.
func (w *planner) reportGrowth() {
	c := w.c
	var waiting, retried, failed, inUse []string
	behind := false
	for _, v := range livingVolumes(c) {
		if !v.Growing() {
			continue
		}
		one := fmt.Sprintf("%s from %s to %s", v.Name, state.FormatBytes(v.Capacity), state.FormatBytes(v.Request))
		if v.Growth.Waiting != "" {
			one += " (" + state.Truncate(v.Growth.Waiting, maxHeard) + ")"
		}
		behind = behind || v.Capacity < specSize(c)
		if v.Growth.TooSoon && c.AllVotersHealthy() {
			w.waitUntil(c.Now.Add(time.Minute)) // the provider's cooldown takes hours, and no one can shorten it
		}
		switch g := v.Growth; {
		case !g.Failed, g.TooSoon, g.InUse && c.Hibernated():
			waiting = append(waiting, one)
		case g.InUse:
			inUse = append(inUse, v.Name)
		case g.Infeasible, growthOverdue(c), quotaReached(c): // no grace while etcd rejects writes
			failed = append(failed, one)
		default:
			waiting, retried = append(waiting, one), append(retried, one)
		}
	}
	w.reportFailedGrowth(retried, failed, inUse)
	message := "these volumes are waiting for Kubernetes to expand them: " + abbreviate(waiting)
	switch {
	case len(waiting) == 0:
	case behind && !c.Hibernated(): // a file system grows when a Pod mounts it
		w.report(reasons.Wait(v1alpha1.ReasonVolumeGrowing, message))
	default:
		w.report(reasons.Note(v1alpha1.ReasonVolumeGrowing, message))
	}
}

// reportFailedGrowth says what to do about volumes that the provider does not expand.
func (w *planner) reportFailedGrowth(retried, failed, inUse []string) {
	field := "storage.size"
	if maxSize(w.c) > 0 {
		field = "storage.maxSize" // up to which the PVCs keep their requests
	}
	do := reasons.AddStorageCapacity.With(field)
	switch {
	case len(failed) > 0:
		w.report(reasons.GrowthRetried.With(abbreviate(failed)).Within(0).Do(do).Blocking())
	case len(retried) > 0:
		w.report(reasons.GrowthRetried.With(abbreviate(retried)).Do(do))
	}
	if len(inUse) > 0 {
		w.report(reasons.Wait(v1alpha1.ReasonVolumeGrowthRefused,
			"the storage provider cannot expand volumes that are in use: "+abbreviate(inUse)).
			Do(reasons.HibernateToExpand.With(v1alpha1.AnnotationReplaceMember)))
	}
}

// recordSizeInSpec records a larger size in the spec also where the volumes have it already, and on volumes of a former
// release.
func (w *planner) recordSizeInSpec() {
	for _, v := range livingVolumes(w.c) {
		if v.SizeInSpec < specSize(w.c) {
			w.ensure(steps.RecordSizeInSpec{Volume: v.Name, Size: specSize(w.c)})
		}
	}
}

// reportShrinking says why volumes stay larger than the spec asks for.
func (w *planner) reportShrinking() {
	c := w.c
	switch {
	case growing(c) || maxSize(c) > 0:
		return
	case !shrinking(c) && presentSize(c) > specSize(c):
		w.report(reasons.Note(v1alpha1.ReasonMovingMember,
			"the volumes are "+state.FormatBytes(presentSize(c))+" and storage.size asks for "+state.FormatBytes(specSize(c))).
			Then("They will not shrink, because their size did not come from storage.size"))
		return
	case !shrinking(c) || fit(c) != dataTooLarge:
		return
	}
	w.report(reasons.Note(v1alpha1.ReasonMovingMember,
		"the volumes are "+state.FormatBytes(presentSize(c))+" and storage.size asks for "+state.FormatBytes(specSize(c))).
		Suggest(reasons.ShrinkForSmallerVolumes.With(state.FormatBytes(shrunkLimit(c) / 100 * roomyPercent))))
}

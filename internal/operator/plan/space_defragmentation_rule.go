package plan

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

const (
	defaultUnusedPercent = 50
	defaultMinUnused     = 100 << 20
	// defragmentationRest is how long a member is left alone after a defragmentation. If data churns, the space would soon
	// be used again.
	defragmentationRest = time.Hour
)

// defragmentation reclaims unused space in the database files when all members are healthy and nothing else is pending.
// It comes last because it is never urgent. Another rule handles a full quota.
func defragmentation(w *planner) {
	w.copies()
	c := w.c
	o := ptr.Deref(c.Maintenance().Defragmentation, v1alpha1.Defragmentation{})
	if ptr.Deref(o.Mode, v1alpha1.DefragmentationAutomatic) == v1alpha1.DefragmentationDisabled || !atRest(w) {
		return
	}
	fragmented := membersThat(c, func(m state.Member) bool {
		return isFragmented(m, o) && (m.Defragmentation.Err != "" || !recently(c, m.Defragmentation, defragmentationRest))
	})
	if len(fragmented) == 0 {
		return
	}
	if len(c.Voters()) == 1 && !ptr.Deref(o.SingleMember, false) {
		w.report(reasons.Note(v1alpha1.ReasonDefragmenting, namesOf(fragmented)+" has a lot of unused space in its "+
			"database file, but defragmenting the only member causes downtime").
			Suggest(reasons.AllowSingleMemberDefragmentation))
		return
	}
	opens, known := windowOpens(c)
	if !known {
		return
	}
	if opens.After(c.Now) {
		w.wakeAfter(opens.Sub(c.Now))
		w.report(reasons.Note(v1alpha1.ReasonDefragmenting, namesOf(fragmented)+" will be defragmented when the "+
			"maintenance window opens, at "+opens.UTC().Format(time.RFC3339)))
		return
	}
	w.defragmentNext(fragmented)
}

// copies updates the records of finished defragmentations, and reports those that were interrupted.
func (w *planner) copies() {
	for _, m := range w.c.Members {
		if m.Volume == nil || !m.Probe.Answered || m.Defragmentation.Running {
			continue
		}
		// After a failure the container may have exited without the kubelet having reported it yet.
		unclear := m.Defragmentation.Err != "" && m.Volume.Copies.Container == m.Pod.ContainerID
		if m.Copies() != m.Volume.Copies && !unclear {
			w.ensure(steps.RecordCopies{Volume: m.Volume.Name, Copies: m.Copies()})
		}
		if left := m.Copies().Left; left > 0 && !w.c.DataDiffers() {
			w.report(reasons.Note(v1alpha1.ReasonDefragmenting,
				"up to "+state.FormatBytes(left)+" of the volume of "+m.Name+" is used by files left over from a defragmentation").
				Of(m.Name).Suggest(reasons.MoveToNewVolume.With(askCommand(w.c, m))))
		}
	}
}

// defragmentNext defragments one that did not fail just now.
func (w *planner) defragmentNext(fragmented []state.Member) {
	var ready []state.Member
	for _, m := range fragmented {
		switch {
		case recently(w.c, m.Defragmentation, operationRetry):
			w.wakeAfter(operationRetry - w.c.Now.Sub(m.Defragmentation.Ended))
			w.report(reasons.Note(v1alpha1.ReasonDefragmenting, fmt.Sprintf("the defragmentation of %s failed (%s) and will "+
				"be retried at %s", m.Name, state.Truncate(m.Defragmentation.Err, maxHeard),
				m.Defragmentation.Ended.Add(operationRetry).UTC().Format(time.RFC3339))).Of(m.Name))
		case room(m) < 0:
			w.report(reasons.Note(v1alpha1.ReasonDefragmenting,
				m.Name+" cannot be defragmented because its volume has no space for a copy of the data").Of(m.Name).
				Suggest(reasons.MakeRoom.With(largerVolumes(w.c))))
		default:
			ready = append(ready, m)
		}
	}
	if len(ready) == 0 {
		return
	}
	m := w.lastLeader(ready)
	if regainsLeadership(w.c, m) {
		w.report(reasons.Note(v1alpha1.ReasonDefragmenting,
			m.Name+" is the leader and will be defragmented once another voter is on a node that is not cordoned").Of(m.Name))
		return
	}
	w.defragment(m, v1alpha1.ReasonDefragmenting, "much of its database file is unused")
}

// atRest reports whether all members are healthy and ready, and that there is nothing to do or to wait for.
func atRest(w *planner) bool {
	c := w.c
	ready := !slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return m.Learner || m.Pod == nil || !m.Pod.Ready || m.Pod.Terminating
	})
	return w.idle() && w.forbidden == 0 && ready && c.Formed() && c.Etcd.Serving &&
		c.Etcd.Listed && c.AllVotersHealthy() && len(c.Etcd.Alarms) == 0 && !growing(c)
}

// isFragmented reports whether unused space passes both thresholds.
func isFragmented(m state.Member, o v1alpha1.Defragmentation) bool {
	least := ptr.Deref(o.MinUnused, *resource.NewQuantity(defaultMinUnused, resource.BinarySI))
	return m.Probe.Answered && m.Unused() > least.Value() &&
		percent(m.Unused(), m.Probe.DBSize) >= int64(ptr.Deref(o.UnusedPercent, defaultUnusedPercent))
}

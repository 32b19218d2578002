package reseed

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// reinspectSurvivorLogs inspects the surviving members' raft logs again, now that all members have stopped and nothing
// can append to them. They may have been read long before the approval, and a quorum may have formed and failed since
// without being observed, so another log may be the newest now. The Pod that copies the chosen log checks that log
// itself. The result is true while an inspection is outstanding.
func reinspectSurvivorLogs(w *planner.Planner, r *state.Reseed) bool {
	c := w.Cluster
	if r.HasDataOnNewVolume() || c.OperatorImage == "" {
		return false
	}
	var waiting []string
	stuck := false
	for _, s := range survivorsNotChosenAsSource(r.Loss) {
		m := c.MemberByID(s.MemberID)
		if m == nil || m.Volume == nil || m.Volume.UID != s.VolumeUID {
			continue // its volume is gone, and its log was older than the chosen one
		}
		var e quorumloss.Examination
		i, node := inspectionAfterShutdown(c, r, s), quorumloss.InspectionNode(c, *m)
		switch {
		case i == nil:
			w.Ensure(steps.InspectVolume{Volume: s.Volume, VolumeUID: s.VolumeUID, Node: node, Confirms: r.To})
		case i.Report != nil:
			continue
		case !i.Terminating && e.MustRepeatInspection(c, *i, quorumloss.VolumeInspection(c, s.Name, *m.Volume, node).Spec):
			w.Ensure(steps.DeleteHelper{Name: i.Pod, UID: i.UID})
		case e.Wake > 0:
			w.WakeAfter(e.Wake)
		}
		if p := quorumloss.FullNodeProblem(c, *m.Volume); p != nil {
			w.Report(*p)
		}
		waiting = append(waiting, s.Volume+inspectionWaitSuffix(i))
		stuck = stuck || inspectionWaitSuffix(i) != ""
	}
	if len(waiting) == 0 {
		return false
	}
	p := reasons.Wait(r.MessageParts().Activity, "these PVCs are being inspected again: "+state.Abbreviate(waiting))
	if stuck {
		p = p.Suggest(c.CancelAdvice(r))
	}
	w.Report(p.Blocking(planner.Everything))
	return true
}

// survivorsNotChosenAsSource returns the surviving members whose data was not chosen for the recovery, except those
// from which a recovery has already failed.
func survivorsNotChosenAsSource(loss state.QuorumLoss) []state.Survivor {
	return slices.DeleteFunc(slices.Clone(loss.Survivors), func(s state.Survivor) bool {
		return s.MemberID == loss.Chosen || slices.Contains(loss.SourceNames(v1alpha1.SourceFailed), s.Name)
	})
}

// inspectionAfterShutdown is the inspection of the survivor's volume after all Pods of the lost cluster had terminated;
// nil if there is none.
func inspectionAfterShutdown(c *state.Cluster, r *state.Reseed, s state.Survivor) *state.Inspection {
	at := slices.IndexFunc(c.Inspections, func(i state.Inspection) bool {
		return i.Confirms == r.To && i.Volume == s.Volume && i.VolumeUID == s.VolumeUID
	})
	if at < 0 {
		return nil
	}
	return &c.Inspections[at]
}

func inspectionWaitSuffix(i *state.Inspection) string {
	if i == nil || i.Waiting == "" {
		return ""
	}
	return " (" + state.Truncate(i.Waiting, state.MaxQuoted) + ")"
}

// describeChangedLog says which surviving member's raft log has changed or become unreadable since the user approved
// the recovery; empty if none has.
func describeChangedLog(c *state.Cluster, r *state.Reseed) string {
	for _, s := range r.Loss.Survivors {
		i := inspectionAfterShutdown(c, r, s)
		switch {
		case i == nil || i.Report == nil:
		case !i.Report.IsUsable():
			return fmt.Sprintf("the data of %s can no longer be read: %s", s.Name,
				state.Truncate(cmp.Or(i.Report.Problem, i.Report.Unknown, "it is empty"), state.MaxMessage))
		case i.Report.LastTerm != s.LastTerm || i.Report.LastIndex != s.LastIndex:
			return fmt.Sprintf("the log of %s now ends at entry %d instead of %d", s.Name, i.Report.LastIndex, s.LastIndex)
		}
	}
	return ""
}

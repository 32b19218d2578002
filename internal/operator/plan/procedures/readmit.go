package procedures

import (
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/traffic"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// ReadmitToServices puts a member that was taken out of the Services for a defragmentation back, once it serves and its
// defragmentation is over or has not begun within patience. It reports whether it added that step. Invariant: the data
// of a member that may have crashed has been compared with the other members' first.
func ReadmitToServices(w *planner.Planner, patience time.Duration) bool {
	for _, m := range w.Cluster.MembersWith(state.Member.AwaitsDefragmentation) {
		until := "it is defragmented"
		switch {
		case traffic.ContainsMember(w.Cluster.VotersAwaitingHashCheck(), m):
			until = "its data is known to match theirs"
			reportDataNotCompared(w, m)
		case m.Health == state.Healthy && m.Pod.Ready && !m.Defragmentation.Running:
			left := m.Pod.ReadySince.Add(patience).Sub(w.Cluster.Now)
			if !w.Cluster.Fragmented(m) || !m.Defragmentation.Ended.IsZero() || left <= 0 {
				w.Ensure(returnToServicesStep(m))
				return true
			}
			w.WakeAfter(left)
		}
		w.Report(reasons.Note(v1alpha1.ReasonDefragmenting, m.Name+" was restarted to move its clients to the other "+
			"members, and stays out of the Services until "+until).Of(m.Name))
	}
	return false
}

// comparisonPatience is how long a member may stay out of the Services, waiting for its data to be compared with the
// other members', before the status asks for action.
const comparisonPatience = 5 * time.Minute

func reportDataNotCompared(w *planner.Planner, m state.Member) {
	if m.Pod.RunningFor < comparisonPatience {
		return
	}
	obj := w.Cluster.Object
	do := reasons.RestartPod.With(obj.Namespace, m.Name) // the next Pod runs etcd's own check
	if ptr.Deref(obj.Spec.Paused, false) {
		do = reasons.ResumeCluster.With(obj.Name + " -n " + obj.Namespace)
	}
	w.Report(reasons.DataNotCompared.With(m.Name).About(m.Name).Do(do))
}

func returnToServicesStep(m state.Member) steps.Readmit {
	b := m.Defragmentations()
	b.Target = ""
	if m.Defragmentation.Err != "" {
		b = b.WithLongestWait(traffic.FirstBackoff)
	}
	return steps.Readmit{Volume: m.Volume.Name, Backoff: b}
}

// VotersWithDataHash returns the voters whose data has been hashed.
func VotersWithDataHash(c *state.Cluster) []state.Member {
	return slices.DeleteFunc(c.Voters(), func(m state.Member) bool { return m.Hash == nil })
}

// MembersPassingHashCheck returns the members whose data agrees with the others', or is not compared at all.
func MembersPassingHashCheck(c *state.Cluster) []state.Member {
	switch hashed := VotersWithDataHash(c); {
	case slices.ContainsFunc(c.Voters(), state.Member.TooLargeToHash):
		return c.VotersAwaitingHashCheck()
	case len(hashed) < 2:
		return slices.DeleteFunc(c.VotersAwaitingHashCheck(), func(m state.Member) bool { return !m.Pod.AfterCleanStop })
	case c.CountVotersWithSameHash() == len(hashed) && !state.RevisionsConflict(hashed):
		return hashed
	default:
		return nil
	}
}

// RecordHashCheckDone records on the Pods of these members that their data no longer awaits a comparison.
func RecordHashCheckDone(w *planner.Planner, members []state.Member) {
	large := slices.ContainsFunc(w.Cluster.Voters(), state.Member.TooLargeToHash)
	for _, m := range members {
		if p := m.Pod; p != nil && p.AwaitsComparison && !p.Terminating {
			w.Ensure(steps.RecordCompared{Member: m.Name, PodUID: p.UID, Container: p.ContainerID, TooLarge: large})
		}
	}
}

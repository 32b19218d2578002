package space

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/sizing"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// grantTime is how long a kubelet may take to answer a raised request. It usually takes a second.
const grantTime = 5 * time.Minute

// AdjustMemoryRequests raises the memory requests of running members with their data, if the spec sets no memory. The
// kubelet first evicts Pods that use more than they request. A new Pod always starts with the default, so that it fits
// wherever it did before.
func AdjustMemoryRequests(w *planner.Planner) {
	for _, m := range w.Cluster.MembersWith(hasRaisedMemory) {
		lowerMemoryRequest(w, m)
	}
	raiseMemoryRequest(w)
}

func hasRaisedMemory(m state.Member) bool {
	return m.Pod != nil && !m.Pod.Terminating && m.Pod.MemoryRequest.Raised > 0
}

// lowerMemoryRequest takes a raised request back. If the spec names another value than the default, its template has
// changed, and rollout.ResizeInPlace applies that.
//
// Invariant: no raised request stays pending, because the scheduler would reserve its memory, or preempt for it.
func lowerMemoryRequest(w *planner.Planner, m state.Member) {
	c, r := w.Cluster, m.Pod.MemoryRequest
	step := steps.RequestMemory{Member: m.Name, PodUID: m.Pod.UID}
	requests := member.Requests(c.Object)
	asksForDefault := member.SetsMemory(c.Object) && requests.Memory().Value() == member.DefaultMemory
	// A quota that was sized from the spec would otherwise refuse a member's next Pod.
	yieldsToQuota := !member.SetsMemory(c.Object) && c.RaisedMemoryUnderQuota
	switch {
	case c.Now.Before(r.LowerAfter):
		w.WakeAfter(r.LowerAfter.Sub(c.Now))
	case asksForDefault, yieldsToQuota:
		step.Change, step.Bytes = steps.ResetMemory, member.DefaultMemory
		w.Ensure(step)
	case r.IsPending() && (r.Declined || c.Now.Sub(r.PendingSince).Abs() >= grantTime):
		step.Change, step.Bytes = steps.WithdrawMemory, m.Pod.Memory.Request
		w.Ensure(step)
	}
}

// raiseMemoryRequest changes one member at a time, so that a platform that mishandles a resize costs no quorum.
func raiseMemoryRequest(w *planner.Planner) {
	c := w.Cluster
	lacking := c.MembersWith(func(m state.Member) bool { return sizing.NextMemoryRequest(c, m) > 0 })
	if len(lacking) == 0 || !isClusterHealthyAndIdle(w) || slices.ContainsFunc(c.Members, isResizing) {
		return
	}
	for _, m := range lacking {
		if after := m.Pod.MemoryRequest.RaiseAfter; c.Now.Before(after) {
			w.WakeAfter(after.Sub(c.Now))
			continue
		}
		w.Ensure(steps.RequestMemory{
			Member: m.Name, PodUID: m.Pod.UID, Change: steps.RaiseMemory, Bytes: sizing.NextMemoryRequest(c, m),
		})
		return
	}
}

func isResizing(m state.Member) bool {
	return m.Pod != nil && (m.Pod.MemoryRequest.IsPending() || m.Pod.Resize.Pending != "")
}

// CheckMemoryRequest reports the first member whose memory request the operator cannot raise.
func CheckMemoryRequest(c *state.Cluster, report planner.Reporter) {
	for _, m := range c.Members {
		wanted := sizing.MissingMemoryRequest(c, m)
		if wanted == 0 {
			continue
		}
		why := whyMemoryStays(m.Pod.MemoryRequest, wanted)
		if why == "" {
			continue
		}
		action := reasons.SetMemoryRequest
		if limit := m.Pod.Memory.Limit; limit > 0 && limit < wanted {
			action = reasons.SetMemoryRequestAndLimit
		}
		message := m.Name + " risks eviction, and cannot request more memory because " + why
		report(reasons.Note(v1alpha1.ReasonAsSpecified, message).Suggest(action.With(state.FormatBytes(wanted))))
		return
	}
}

func whyMemoryStays(r state.MemoryRequest, wanted int64) string {
	switch {
	case r.Foreign:
		return "a LimitRange or someone else has set its memory"
	case wanted <= r.Withdrawn:
		return "its node did not grant that"
	default:
		return r.Refusal
	}
}

package slowness

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
)

// Timing says how an observation times its requests to one member.
type Timing struct {
	// Pings means that it also times a request that needs neither the disk nor the leader.
	Pings bool
	// Limit is the timeout of each request; zero for none.
	Limit time.Duration
	// A read that takes less than RepeatBelow is repeated.
	RepeatBelow time.Duration
	// Patience is how long an urgent observation waits for one request.
	Patience time.Duration
}

// ChooseTiming returns the timing for a Pod's member. Two steps are urgent, and must not wait for a slow member: moving
// its clients, and recreating another member's Pod (cutShort).
func (h *History) ChooseTiming(c *state.Cluster, p state.Pod, cutShort bool) Timing {
	t := Timing{Pings: h.hadLateReadWithin(c.Now, lateWindow), Patience: 4 * heartbeatInterval(c)}
	if t.Pings || c.Now.Sub(h.lastWrite) < watchInterval {
		t.RepeatBelow = heartbeatInterval(c) / 2
	}
	blamed := h.leader != p.MemberID && (p.Clients == state.ClientsClosing || h.suspicion.appliesTo(p.MemberID))
	if cutShort || (blamed && c.Now.Sub(h.members[p.MemberID].firstLate) < urgentTime) {
		t.Limit = t.Patience
	}
	return t
}

// MustCutShort reports whether the observation must wait for no member, so that a lost Pod is recreated at once.
func (h *History) MustCutShort(now time.Time, pods []state.Pod) bool {
	return h.quorumMayNeedOutlier(pods) && now.Sub(h.lastIndependent) < 2*quietGap
}

// quorumMayNeedOutlier reports whether a voter has lost its Pod while another voter is an outlier.
func (h *History) quorumMayNeedOutlier(pods []state.Pod) bool {
	slow, lacks := false, false
	for id, m := range h.members {
		slow = slow || m.verdict.Outlier
		lacks = lacks || (!m.verdict.Outlier &&
			!slices.ContainsFunc(pods, func(p state.Pod) bool { return p.MemberID == id && !p.Terminating }))
	}
	return slow && lacks
}

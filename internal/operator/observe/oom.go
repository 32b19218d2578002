package observe

import (
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// oomReportTime is how long an OOM kill is reported, unless the member's memory settings change.
const oomReportTime = time.Hour

// oomKills remembers OOM kills. A Pod forgets one when its container exits again, and does not record which limit was
// exceeded, so the limit is taken when the kill is first seen.
type oomKills struct {
	// began is the first observation. Of earlier kills, only those that the status reports count.
	began time.Time
	// last is the last kill of each member, by name.
	last map[string]state.OOMKill
}

// recordKills sets Member.OOMKill, and returns what to remember.
func (k oomKills) recordKills(c *state.Cluster) oomKills {
	next := oomKills{began: k.began}
	if k.began.IsZero() {
		next.began, k.last = c.Now, reportedKills(c)
	}
	for i := range c.Members {
		m := &c.Members[i]
		kill, known := k.last[m.Name]
		if p := m.Pod; p != nil && p.LastExit != nil && p.LastExit.OOMKilled && p.LastExit.At.After(kill.At) &&
			(known || !p.Ready || p.LastExit.At.After(next.began)) {
			kill = state.OOMKill{At: p.LastExit.At, Memory: p.Memory}
		}
		if c.Now.Sub(kill.At) >= oomReportTime {
			continue
		}
		if next.last == nil {
			next.last = map[string]state.OOMKill{}
		}
		next.last[m.Name] = kill
		if m.Pod == nil || sameMemory(kill.Memory, m.Pod.Memory) {
			m.OOMKill = &kill
		}
	}
	return next
}

// sameMemory compares the limits or, if there are none, the requests, which decide what the node kills first.
func sameMemory(a, b reasons.Memory) bool {
	return a.Limit == b.Limit && (a.Limit > 0 || a.Request == b.Request)
}

// reportedKills are the kills in the status that still apply, so that restarting the operator withdraws no warning.
func reportedKills(c *state.Cluster) map[string]state.OOMKill {
	kills := map[string]state.OOMKill{}
	for _, w := range c.LastReport().Waits {
		if w.Since == nil || (w.Reason != reasons.RecentOOMKill.Reason && w.Reason != reasons.OutOfMemory.Reason) {
			continue
		}
		for _, m := range c.Members {
			if m.Pod != nil && slices.Contains(w.Members, m.Name) &&
				ptr.Deref(w.Subject, "") == reasons.OOMKill(m.Pod.Memory.Limit).Subject {
				kills[m.Name] = state.OOMKill{At: w.Since.Time, Memory: m.Pod.Memory}
			}
		}
	}
	return kills
}

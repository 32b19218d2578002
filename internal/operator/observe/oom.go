package observe

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// oomReportTime is how long an OOM kill is reported, unless the member's memory settings change.
const oomReportTime = time.Hour

// oomKills remembers OOM kills. A Pod's status loses an OOM kill when its container exits again, and does not record
// which limit was exceeded, so the limit is taken when the kill is first seen.
type oomKills struct {
	// began is the first observation. Of earlier kills, only those that the status reports count.
	began time.Time
	// last is the last kill of each member, by name.
	last map[string]state.OOMKill
}

// recordOOMKills sets Member.OOMKill, and returns what to remember.
func (k oomKills) recordOOMKills(c *state.Cluster) oomKills {
	next := oomKills{began: k.began}
	if k.began.IsZero() {
		next.began, k.last = c.Now, oomKillsInStatus(c)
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
		if m.Pod == nil || sameMemorySettings(kill.Memory, m.Pod.Memory) {
			m.OOMKill = &kill
		}
	}
	return next
}

// sameMemorySettings compares the limits or, if there are none, the requests, which decide what the node kills first.
func sameMemorySettings(a, b reasons.Memory) bool {
	return a.Limit == b.Limit && (a.Limit > 0 || a.Request == b.Request)
}

// oomKillsInStatus are the kills in the status that still apply, so that restarting the operator withdraws no warning.
func oomKillsInStatus(c *state.Cluster) map[string]state.OOMKill {
	kills := map[string]state.OOMKill{}
	for _, kill := range c.ReportedWaits().OOMKills {
		for _, m := range c.Members {
			if m.Name == kill.Member && m.Pod != nil && kill.Subject == reasons.OOMKill(m.Pod.Memory.Limit).Subject {
				kills[m.Name] = state.OOMKill{At: kill.At, Memory: m.Pod.Memory}
			}
		}
	}
	return kills
}

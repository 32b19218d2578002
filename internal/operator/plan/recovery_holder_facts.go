package plan

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// needsHolder reports whether r, which may be nil, is filling a volume that a member will start on.
func needsHolder(r *state.Recovery) bool {
	return r != nil && r.HasVolume() && (r.Kind() != state.KindTakeover || r.Takeover.Trial != nil)
}

// needsLock reports whether the holder locks the database. Pods in a sandbox, such as gVisor or Kata, may not see each
// other's locks.
func needsLock(c *state.Cluster, r *state.Recovery) bool {
	return r.Kind() == state.KindTakeover && member.PodTemplateSpec(c.Object).RuntimeClassName == nil
}

// startsBehindLock reports whether the first member's Pod may start although the source still serves open streams:
// every member of the source is stopping, and the new etcd will wait for the holder's lock.
// Invariant: no new member serves while an old one answers.
func startsBehindLock(c *state.Cluster) bool {
	source, h := sourceOf(c), c.Holder
	stopping := len(source.Stopping) > 0 && len(source.Stopping) == len(source.Answering)
	locked := h != nil && h.Locked && takesPods(c, h.Node)
	return stopping && locked && len(source.Unproven) == 0
}

// handoverEnd is when the holder is deleted after the switch. That is at once if the member has mounted the volume, or
// cannot join the holder, which may be what is in its way. Otherwise it is after firstNodeTime, for the same reason.
func handoverEnd(c *state.Cluster) time.Time {
	for _, m := range c.Members {
		switch p := m.Pod; {
		case !c.Holder.Holds(m.Volume):
		case p == nil:
			return c.Latch.Since.Add(firstNodeTime)
		case p.Running, p.Node == "" && p.Waiting != "", p.Node != "" && p.Node != c.Holder.Node:
			return c.Now
		default:
			return p.AwaitedSince().Add(firstNodeTime)
		}
	}
	return c.Now
}

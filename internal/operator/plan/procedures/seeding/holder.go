package seeding

import (
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/takeovers"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// KeepVolumeAttached runs a holder Pod next to the Pod that fills the new volume of r. The holder keeps the volume
// attached to the node until the first member starts. Nothing waits for the holder: without it, the first member only
// starts later.
func KeepVolumeAttached(w *planner.Planner, r *state.Reseed) {
	c, h, node := w.Cluster, w.Cluster.Holder, ""
	if needsVolumeHolderPod(r) && r.SeedPod != nil && !r.SeedPod.Terminating {
		node = r.SeedPod.Node
	}
	switch {
	case h == nil && node != "" && nodes.AcceptsNewPods(c, node):
		w.Ensure(steps.HoldVolume{Volume: r.Volume.Name, Node: node, Lock: needsDatabaseLock(c, r)})
	case h == nil:
	case !needsVolumeHolderPod(r) || !h.KeepsAttached(r.Volume) || (node != "" && node != h.Node):
		DeleteVolumeHolderPod(w)
	}
}

// HandOverVolume deletes the holder Pod, which keeps the new volume attached, once the first member no longer needs it.
// That also releases the holder's lock on the database.
// Invariant: a new volume stays attached from the copy to the first member.
func HandOverVolume(w *planner.Planner) {
	if w.Cluster.Holder == nil {
		return
	}
	if left := holderPodDeletionTime(w.Cluster).Sub(w.Cluster.Now); left > 0 {
		w.WakeAfter(left)
		return
	}
	DeleteVolumeHolderPod(w)
}

// DeleteVolumeHolderPod deletes the Pod that keeps a new volume attached, if there is one.
func DeleteVolumeHolderPod(w *planner.Planner) {
	if h := w.Cluster.Holder; h != nil && !h.Terminating {
		w.Ensure(steps.DeleteHelper{Name: h.Pod, UID: h.UID})
	}
}

// needsVolumeHolderPod reports whether r, which may be nil, is filling a volume that a member will start on.
func needsVolumeHolderPod(r *state.Reseed) bool {
	return r != nil && r.HasVolume() && (r.Kind() != state.KindTakeover || r.Takeover.Trial != nil)
}

// needsDatabaseLock reports whether the holder Pod locks the database, so that a takeover's first member waits until
// the source has stopped. Pods in a sandbox, such as gVisor or Kata, may not see each other's locks.
func needsDatabaseLock(c *state.Cluster, r *state.Reseed) bool {
	return r.Kind() == state.KindTakeover && member.PodTemplateSpec(c.Object).RuntimeClassName == nil
}

// MayStartWithDatabaseLocked reports whether a takeover's first member may get its Pod although the source still serves
// open streams: every member of the source is stopping, and the new etcd will wait until the holder Pod releases its
// lock on the database.
// Invariant: no new member serves while an old one answers.
func MayStartWithDatabaseLocked(c *state.Cluster) bool {
	source, h := takeovers.SourceOf(c), c.Holder
	stopping := len(source.Stopping) > 0 && len(source.Stopping) == len(source.Answering)
	locked := h != nil && h.Locked && nodes.AcceptsNewPods(c, h.Node)
	return stopping && locked && len(source.Unproven) == 0
}

// holderPodDeletionTime is when to delete the holder Pod after the switch to the new cluster. That is at once if the
// first member runs, or cannot be scheduled next to the holder, which may be what is in its way. Otherwise the holder
// stays for nodes.FirstNodeTime at most, for the same reason.
func holderPodDeletionTime(c *state.Cluster) time.Time {
	for _, m := range c.Members {
		switch p := m.Pod; {
		case !c.Holder.KeepsAttached(m.Volume):
		case p == nil:
			return c.Latch.Since.Add(nodes.FirstNodeTime)
		case p.Running, p.Node == "" && p.Waiting != "", p.Node != "" && p.Node != c.Holder.Node:
			return c.Now
		default:
			return p.ExpectedToRunSince().Add(nodes.FirstNodeTime)
		}
	}
	return c.Now
}

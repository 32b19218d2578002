package plan

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// keep adds the ensures: Services, ownership, the records of placement, and the seals.
func keep(w *planner) {
	c := w.c
	http := c.HTTPPorts(metadata.HTTPPort(c.Object))
	if c.Latch != nil || len(c.Members) == 0 {
		w.ensure(steps.ApplyServices{Clients: c.Formed(), Slots: serviceSlots(c), Aliases: ownAliases(c),
			Prune: noMemberRelocates(c) || c.Underway().Kind() == state.KindTakeover,
			Avoid: w.steerClients(), Terminating: terminatingSlots(c), HTTPPorts: http})
	}
	w.ensure(steps.ApplyNetworkPolicy{Wanted: c.Object.Spec.NetworkPolicy != nil, HTTPPorts: http})
	w.ensure(steps.ApplyMetadata{})
	w.tieData()
	w.releaseData()
	for _, m := range c.Members {
		if m.Volume != nil && m.Pod != nil && placementDiffers(m) {
			w.ensure(steps.RecordPlacement{
				Volume: m.Volume.Name, PersistentVolume: m.Volume.PersistentVolume, Node: m.Pod.Node,
			})
		}
		if record, differs := drainRecord(c, m); differs {
			w.ensure(record)
		}
		if peerURLUnrecorded(m) {
			w.ensure(steps.RecordPeerURL{Volume: m.Volume.Name, PeerURL: m.PeerURL})
		}
		if m.Pod != nil && m.Pod.Owner == "" && !m.Pod.Terminating {
			w.ensure(steps.Adopt{Member: m.Name, PodUID: m.Pod.UID})
		}
		w.labelRole(m)
		if mayBeSealed(c, m) && !m.Sealed() {
			w.ensure(steps.Seal{
				Member: m.Name, Incarnation: incarnation(c, m), PodUID: m.Pod.UID, Volume: m.VolumeName(),
				Restarts: m.Pod.Restarts,
			})
		}
	}
}

// noMemberRelocates reports whether no member is about to be replaced or relocated: its Service, whose address clients
// know, stays meanwhile.
func noMemberRelocates(c *state.Cluster) bool {
	relocating := slices.ContainsFunc(c.Members, func(m state.Member) bool { return inSurgeSlot(c, m) })
	return c.Formed() && c.Etcd.Listed && c.VoterCount() >= c.Replicas() && !relocating
}

// serviceSlots are the slots that clients reach by an individual name, which are the voters' slots.
func serviceSlots(c *state.Cluster) []int {
	if !c.Formed() {
		return nil
	}
	var slots []int
	for _, m := range c.Voters() {
		slots = append(slots, m.Slot)
	}
	slices.Sort(slots)
	return slots
}

// ownAliases are the aliases for which no one else has created a Service, once clients may connect.
func ownAliases(c *state.Cluster) []state.Alias {
	own := canary(c)
	for _, a := range c.Aliases {
		if !a.Foreign && c.Formed() {
			own = append(own, a)
		}
	}
	return own
}

// mayBeSealed reports whether the member is proven to run with its data: etcd lists its client URLs and it answers as
// itself. A member that never ran must not be sealed: it would never start.
func mayBeSealed(c *state.Cluster, m state.Member) bool {
	return m.Listed && m.Started && m.Pod != nil && !m.Pod.Terminating && c.Answers(m)
}

func placementDiffers(m state.Member) bool {
	v := m.Volume
	if m.Pod.Node == "" || v.PersistentVolume == "" || v.Rebound() {
		return false
	}
	return v.RecordedPersistentVolume == "" || v.Node != m.Pod.Node
}

package objects

import (
	"slices"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// ApplyPeerAddresses gives the peer names an address that outlasts the Pods. As an ensure, it comes before the step
// that adds or starts a member, and so before a peer asks for the name.
func ApplyPeerAddresses(w *planner.Planner) {
	c := w.Cluster
	if !w.HasEnsure(steps.ApplyServices{}) {
		return
	}
	slots := peerSlots(c)
	if whyNoPeerAddresses(c, slots) != "" {
		slots = nil
	}
	w.Ensure(steps.ApplyPeerAddresses{Slots: slots, HTTPPorts: c.HTTPPorts(metadata.HTTPPort(c.Object))})
}

// CheckPeerAddresses notes why a cluster that should have them does not.
func CheckPeerAddresses(c *state.Cluster, report planner.Reporter) {
	if why := whyNoPeerAddresses(c, peerSlots(c)); why != "" {
		report(reasons.Note(v1alpha1.ReasonAsSpecified, state.WithoutPeerAddresses(why)))
	}
}

// peerSlots are the slots that have or will have a member, and the one that a relocation would use. A single member
// gets none, not even while it is relocated: DNS would keep their addresses when they are deleted a moment later.
func peerSlots(c *state.Cluster) []int {
	off := ptr.Deref(c.Object.Spec.PeerAddresses, c.DefaultPeerAddresses) == v1alpha1.PeerAddressesPodsOnly
	if off || (c.Replicas() == 1 && (len(c.Members) <= 1 || len(c.PeerAddresses) == 0)) {
		return nil
	}
	var slots []int
	for slot := range c.Replicas() + 1 {
		slots = append(slots, slot)
	}
	for _, m := range c.Members {
		if !slices.Contains(slots, m.Slot) {
			slots = append(slots, m.Slot)
		}
	}
	return slots
}

// whyNoPeerAddresses says what these Services would take from something that is required; empty if nothing. No one can
// tell how much of a quota the next installation needs, so they take none of it unless the spec asks for them.
func whyNoPeerAddresses(c *state.Cluster, slots []int) string {
	for _, slot := range slots {
		if name := metadata.PeerAddressName(c.Object.Name, slot); slices.Contains(certs.Aliases(c.Object), name) {
			return "the alias " + name + " has the name of one of their Services"
		}
	}
	switch {
	case len(slots) == 0, c.Object.Spec.PeerAddresses != nil:
		return ""
	case c.QuotasUnknown:
		return "the operator had no permission to list ResourceQuotas when it started"
	case len(c.ServiceQuotas) > 0:
		return "their Services would count against ResourceQuota " + state.Abbreviate(c.ServiceQuotas) +
			", and spec.peerAddresses is not set to Stable"
	default:
		return ""
	}
}

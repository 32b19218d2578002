package objects

import (
	"fmt"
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

// Each stable peer address is a Service. Unless the spec asks for them, they are only created if freeToBegin Services
// stay free in every ResourceQuota, and only kept while freeToStay do. The figures are absolute, because what the next
// installation needs does not depend on the quota. The gap between them exceeds any cluster's number of addresses, so
// that the addresses are not created and deleted in turn.
const (
	freeToBegin = 50
	freeToStay  = 25
)

// ApplyPeerAddresses gives each member's peer DNS name a Service, whose address outlasts the Pods. The Services are
// applied before the step that adds or starts a member, and so before a peer looks up the name.
func ApplyPeerAddresses(w *planner.Planner) {
	c := w.Cluster
	if !w.HasEnsure(steps.ApplyServices{}) {
		return
	}
	slots := slotsWithPeerService(c)
	if whyNoPeerServices(c, slots) != "" {
		slots = nil
	}
	w.Ensure(steps.ApplyPeerAddresses{Slots: slots, HTTPPorts: c.HTTPPorts(metadata.HTTPPort(c.Object))})
}

// CheckPeerAddresses says why a cluster that should have stable peer addresses has none.
func CheckPeerAddresses(c *state.Cluster, report planner.Reporter) {
	if why := whyNoPeerServices(c, slotsWithPeerService(c)); why != "" {
		report(reasons.NoPeerAddresses.With(why))
	}
}

// slotsWithPeerService returns the slots that get a stable peer address: those that have or will have a member,
// and the one that a relocation would use. A single member gets none, not even while it is relocated: DNS would keep
// their addresses when they are deleted a moment later.
func slotsWithPeerService(c *state.Cluster) []int {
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

// whyNoPeerServices says why the Services for stable peer addresses are not created, such as a name conflict or a
// tight ResourceQuota; empty if nothing is in the way.
func whyNoPeerServices(c *state.Cluster, slots []int) string {
	for _, slot := range slots {
		if name := metadata.PeerAddressName(c.Object.Name, slot); slices.Contains(certs.Aliases(c.Object), name) {
			return "the alias " + name + " has the name of one of their Services"
		}
	}
	if len(slots) == 0 || c.Object.Spec.PeerAddresses != nil {
		return ""
	}
	if tight := findNearlyFullServiceQuota(c, slots); tight != "" {
		return fmt.Sprintf("they would leave fewer than %d Services free in ResourceQuota %s, and spec.peerAddresses is "+
			"not set to Stable", freeToBegin, tight)
	}
	return ""
}

// findNearlyFullServiceQuota names a ResourceQuota in which the peer Services for these slots would leave too few
// Services free; empty if there is none.
func findNearlyFullServiceQuota(c *state.Cluster, slots []int) string {
	needed := int64(freeToBegin)
	if len(c.PeerAddresses) > 0 {
		needed = freeToStay
	}
	for _, slot := range slots {
		if c.PeerAddresses[slot] == "" {
			needed++
		}
	}
	for _, q := range c.ServiceQuotas {
		if q.Free < needed {
			return q.Name
		}
	}
	return ""
}

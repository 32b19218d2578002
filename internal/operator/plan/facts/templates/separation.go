package templates

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
)

// IsColocated reports whether the spec requires the voter to run apart from the others, and none of the existing nodes
// that can attach its volume allows that.
func IsColocated(c *state.Cluster, m state.Member) bool {
	v := m.Volume
	if v == nil || v.PV == nil || !v.PV.Colocated {
		return false
	}
	needsNewPod := len(member.Compare(c.Latch.Template, member.SpecTemplate(c)).Recreate) > 0
	return needsNewPod && volumes.ClassMismatch(c, v) == ""
}

// AnyColocated reports whether IsColocated is true of any voter.
func AnyColocated(c *state.Cluster) bool {
	return slices.ContainsFunc(c.Members, func(m state.Member) bool { return IsColocated(c, m) })
}

// ColocatedVoter returns a colocated voter that holds the rollout; nil if there is none. The voter is not relocated
// automatically, because that could only finish with a node or zone to spare for the extra member.
//
// If a new node would help, the spec gets one attempt first, because an autoscaler adds a node only for a pending Pod.
// Invariant: no voter is stopped for a node that cannot help, or that did not come before.
func ColocatedVoter(c *state.Cluster) *state.Member {
	hasAttempt := c.Latch.Canaries.AwaitsNode && c.Latch.Canaries.Failures == 0 && c.VoterCount() >= 3
	for i, m := range c.Members {
		if IsColocated(c, m) && (!m.Volume.PV.NewNodeHelps || !hasAttempt) {
			return &c.Members[i]
		}
	}
	return nil
}

// hasMovedApart reports whether the member is healthy with all of a spec that a colocated voter keeps unproven.
// The dry run before a restart asks about a healthy member without its Pod.
func hasMovedApart(c *state.Cluster, m state.Member) bool {
	if m.Pod == nil || m.Health != state.Healthy || !AnyColocated(c) || volumes.ClassMismatch(c, m.Volume) != "" {
		return false
	}
	d := Difference(c, m, c.Version())
	return !d.Image && !d.Resources && len(d.Recreate) == 0
}

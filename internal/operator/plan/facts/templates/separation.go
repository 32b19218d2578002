package templates

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
)

// IsColocated reports whether the spec requires the voter to run apart from the others, and none of the existing nodes
// that can attach its volume allows that.
func IsColocated(c *state.Cluster, m state.Member) bool {
	v := m.Volume
	if v == nil || !v.PV.MustChangeNode() || !v.PV.Move.Blocked {
		return false
	}
	needsNewPod := len(member.Compare(c.Latch.Template, member.SpecTemplate(c)).Recreate) > 0
	return needsNewPod && volumes.StorageClassMismatch(c, v) == ""
}

// NeedsNewNode reports whether no existing node lets the voter run apart from the others (see IsColocated), even if no
// node ran other applications.
func NeedsNewNode(c *state.Cluster, m state.Member) bool {
	return IsColocated(c, m) && !m.Volume.PV.Move.AwaitsProof
}

// AnyColocated reports whether IsColocated is true of any voter, which holds the rollout. The voter is not relocated
// automatically, because that could only finish with a node or zone to spare for the extra member.
//
// Invariant: no voter is stopped for required separation until all have a node, except in an attempt
// (MayRestartToRequestNode).
func AnyColocated(c *state.Cluster) bool { return ColocatedVoter(c) != nil }

// ColocatedVoter returns a voter for which IsColocated is true, preferably a voter that a new node would not help; nil
// if there is none.
func ColocatedVoter(c *state.Cluster) *state.Member {
	var found *state.Member
	for i, m := range c.Members {
		if IsColocated(c, m) && (found == nil || (found.Volume.PV.Move.NewNodeHelps && !m.Volume.PV.Move.NewNodeHelps)) {
			found = &c.Members[i]
		}
	}
	return found
}

// newSpreadMayStrandVoter reports whether new anti-affinity or spread rules in the spec may still leave a voter without
// a node. That is undecided during a relocation, because the extra member fills a node or a zone that it is going to
// leave.
func newSpreadMayStrandVoter(c *state.Cluster) bool {
	isExtra := func(m state.Member) bool { return m.Volume != nil && health.IsTemporaryExtra(c, m) }
	return AnyColocated(c) || (slices.ContainsFunc(c.Members, isExtra) && member.HasUnprovenSeparation(c))
}

// RolloutAwaitsNewNodes reports whether a rollout of rules that keep members apart waits only for new nodes. The voters
// that must move then get placeholder Pods, which make an autoscaler add nodes.
func RolloutAwaitsNewNodes(c *state.Cluster) bool {
	m := ColocatedVoter(c)
	if m == nil || !m.Volume.PV.Move.NewNodeHelps || !c.Latch.Canaries.AwaitsNode {
		return false
	}
	_, retried := RolloutRetryAt(c.Latch.Canaries)
	return retried && SpecValid(c) && WorkBlockingRollout(c) == ""
}

// MayRestartToRequestNode reports whether the voter could ask an autoscaler for a node with its own pending Pod,
// instead of a placeholder Pod. That needs nothing more from a quota or a policy, but stops the voter for up to ten
// minutes.
//
// Invariant: the voter has a way back, because its node takes Pods.
func MayRestartToRequestNode(c *state.Cluster, m state.Member) bool {
	return NeedsNewNode(c, m) && RolloutAwaitsNewNodes(c) && c.VoterCount() >= 3 && c.Nodes[m.NodeName()].TakesPods()
}

// VoterRequestingNode returns the voter that is asking for a node with its own Pod (see MayRestartToRequestNode); nil
// if there is none.
func VoterRequestingNode(c *state.Cluster) *state.Member {
	for i, m := range c.Members {
		if MayRestartToRequestNode(c, m) && c.Latch.Canaries.Attempt && c.Latch.Canaries.Has(m.Name) {
			return &c.Members[i]
		}
	}
	return nil
}

// LearnerAwaitingSpread returns the learner that replaces a voter on request while new rules to keep members apart are
// rolled out; nil if there is none. The learner has no volume yet, and no voter is missing, so it can wait for the node
// or the zone that the spec requires.
func LearnerAwaitingSpread(c *state.Cluster) *state.Member {
	requested := slices.ContainsFunc(c.Voters(), func(m state.Member) bool {
		movesBack := health.IsTemporaryExtra(c, m) && followsNewSpreadRules(c, m)
		return movesBack || (health.ReplacementRequested(c, m) && health.WhyLostIfPodStops(c, m) == "")
	})
	if !requested || !newSpreadMayStrandVoter(c) || !c.AllVotersHealthy() || c.VoterCount() != c.Replicas() {
		return nil
	}
	return c.Learner()
}

// followsNewSpreadRules reports whether the member is healthy and already matches the whole spec, while another voter
// still blocks the spec's new rules to keep members apart. The dry run before a restart asks about a healthy member
// without its Pod.
func followsNewSpreadRules(c *state.Cluster, m state.Member) bool {
	if m.Pod == nil || m.Health != state.Healthy || !newSpreadMayStrandVoter(c) ||
		volumes.StorageClassMismatch(c, m.Volume) != "" {
		return false
	}
	d := Difference(c, m, c.Version())
	return !d.Image && !d.Resources && len(d.Recreate) == 0
}

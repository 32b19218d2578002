package templates

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
)

// ResizeRefused reports whether Kubernetes has refused to change the Pod's CPU and memory in place.
func ResizeRefused(c *state.Cluster, m state.Member, d state.Difference) bool {
	if d.Resources {
		return m.Pod.Resize.Refused == member.TemplateHash(member.Applied(c.Object, m.Pod.Version))
	}
	return m.Pod.Resize.Infeasible
}

// NodeTooSmall reports whether the member's node can never provide the requested CPU and memory.
func NodeTooSmall(m state.Member, d state.Difference) bool {
	if d.Resources {
		return m.Pod.Resize.TooLarge
	}
	return m.Pod.Resize.Infeasible
}

// FitsNoNode reports whether no known node can provide the requested CPU and memory. A new Pod would be unschedulable,
// and the other members must not request as much either.
func FitsNoNode(c *state.Cluster, m state.Member) bool {
	if m.Pod == nil || m.Pod.Terminating || m.Pod.Resize.Room {
		return false
	}
	d := Difference(c, m, m.Pod.Version)
	if len(d.Recreate) > 0 {
		return d.More && c.Nodes != nil && !slices.Contains(d.Recreate, "restartedAt")
	}
	return ResizeRefused(c, m, d) && NodeTooSmall(m, d)
}

// WhyUnschedulable says why no node would take another Pod of the member; empty when one would, as far as is known.
func WhyUnschedulable(c *state.Cluster, m state.Member) string {
	switch node, known := c.Nodes[m.Pod.Node]; {
	case m.Volume != nil && m.Volume.PV != nil && m.Volume.PV.Excluded:
		return "its volume cannot be attached to any node that spec.podTemplate allows"
	case m.IsBlockedByMaxSkew():
		return "since the scale-down, the required spread allows no node that can attach its volume"
	case FitsNoNode(c, m):
		return "no known node has the CPU and memory that the spec asks for"
	case known && !node.Ready:
		return "its node " + m.Pod.Node + " is not ready"
	case m.Pod.Node != "" && nodes.IsDeleted(c, m.Pod.Node):
		return "its node " + m.Pod.Node + " no longer exists"
	default:
		return ""
	}
}

// CrashFixNeedsNewPod reports whether an ephemeral member keeps crashing, and the edits since then require a new Pod,
// which would lose its data.
func CrashFixNeedsNewPod(c *state.Cluster, m state.Member) bool {
	if !c.Ephemeral() || m.Pod == nil || m.Pod.Terminating || m.Pod.Running || m.Pod.Restarts < health.CrashLoopRestarts {
		return false
	}
	c = member.ClusterFor(c, m.Name)
	d := Difference(c, m, m.Pod.Version)
	return len(d.Recreate) > 0 || ResizeRefused(c, m, d)
}

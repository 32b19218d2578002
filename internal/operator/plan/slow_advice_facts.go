package plan

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// slowAdvice is what to do about a slow member.
func slowAdvice(c *state.Cluster, m state.Member) string {
	switch s := m.Slowness; {
	case s.Cause == v1alpha1.SlowCPU:
		return "Raise spec.podTemplate.spec.resources.limits.cpu, or remove that limit"
	case s.Cause == v1alpha1.SlowNetwork && s.Outlier:
		return "Check the network and the CPU load of node " + m.NodeName() + ". To move the member, cordon that node " +
			"and run " + askCommand(c, m)
	case s.Cause == v1alpha1.SlowNetwork:
		return "Check the network between the nodes. If they are far apart on purpose, raise spec.etcd.heartbeatInterval " +
			"above the round trip, and electionTimeout to ten times that"
	case s.Outlier:
		return "Check its volume and the disk of node " + m.NodeName() + ". To replace the member with one on a new " +
			"volume, run " + askCommand(c, m)
	default:
		return reasons.MemberSlow.Action
	}
}

package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// slowAdvice is what to do about a slow member.
func slowAdvice(c *state.Cluster, m state.Member) string {
	replace := fmt.Sprintf("kubectl quorate replace %s %s -n %s", c.Object.Name, m.Name, c.Object.Namespace)
	top := "To see which clients cause load, run kubectl quorate top " + c.Object.Name + " -n " + c.Object.Namespace
	switch s := m.Slowness; {
	case s.Cause == v1alpha1.SlowCPU:
		return "Reduce the load, or give the members more CPU: raise spec.podTemplate.spec.resources.limits.cpu, or " +
			"remove that limit. " + top
	case !s.Outlier && s.Cause == v1alpha1.SlowDisk:
		return reasons.MemberSlow.Action + ". Nodes that are short of CPU, or a slow network to the disks, look the same"
	case !s.Outlier:
		return "Check the nodes' CPU, disks and network. If they are far apart on purpose, raise " +
			"spec.etcd.heartbeatInterval to the round trip, and electionTimeout to ten times that. " + top
	case s.Cause == v1alpha1.SlowDisk:
		return "Check its volume and the disk of node " + m.NodeName() + ". To replace the member with one on a new " +
			"volume, run " + replace
	default:
		return "Check the network (port 2380, DNS, MTU, packet loss), the disk and the CPU load of node " + m.NodeName() +
			". If it is far away on purpose, raise spec.etcd.heartbeatInterval, or set spec.repair.slowMembers to Report. " +
			"To move the member, cordon that node and run " + replace
	}
}

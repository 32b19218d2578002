package restores

import (
	"github.com/quorate/quorate/internal/cluster/state"
)

// DescribeResumedVolumes describes the volumes, such as "3 retained volumes", from which a recreated EtcdCluster
// resumes. It is empty once the cluster has served, and for any other cluster.
func DescribeResumedVolumes(c *state.Cluster) string {
	if !c.Formed() || c.Etcd.Serving || c.LastReport().HasEndpoints ||
		!c.Latch.Since.Before(c.Object.CreationTimestamp.Time) {
		return ""
	}
	retained := c.MembersWith(func(m state.Member) bool { return m.Volume != nil && m.Volume.Started })
	if len(retained) == 0 {
		return ""
	}
	return state.Count(len(retained), "retained volume")
}

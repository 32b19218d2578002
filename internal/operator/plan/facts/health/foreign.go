package health

import (
	"slices"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/state"
)

// MajorityServesOtherCluster reports whether a majority of the voters answers with the same foreign cluster ID, as
// after etcdutl snapshot restore on each volume. Their Pods are ready, so the Services send clients to them.
func MajorityServesOtherCluster(c *state.Cluster) bool {
	answers := map[uint64]int{}
	for _, m := range c.Voters() {
		if slices.Contains(c.Etcd.WrongClusterID, m.Name) {
			answers[m.Probe.ClusterID]++
		}
		if answers[m.Probe.ClusterID] >= quorum.Majority(c.VoterCount()) {
			return c.Formed()
		}
	}
	return false
}

package sizing

import (
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// MissingMemoryRequest is the request that the member should have for the cluster's data. It is 0 if the member has
// enough, or if the spec or a VerticalPodAutoscaler decides.
func MissingMemoryRequest(c *state.Cluster, m state.Member) int64 {
	if m.Pod == nil || m.Pod.Terminating || m.Pod.Memory.Request == 0 || m.Pod.MemoryRequest.Exempt {
		return 0
	}
	var inUse int64
	for i := range c.Members {
		inUse = max(inUse, c.Members[i].Probe.DBSizeInUse)
	}
	wanted := member.MemoryForDatabase(inUse)
	if wanted <= m.Pod.Memory.Request || member.SetsMemory(c.Object) {
		return 0
	}
	return wanted
}

// NextMemoryRequest is MissingMemoryRequest if the operator may ask the node for that, and otherwise 0.
func NextMemoryRequest(c *state.Cluster, m state.Member) int64 {
	wanted := MissingMemoryRequest(c, m)
	if wanted == 0 {
		return 0
	}
	if r := m.Pod.MemoryRequest; r.Foreign || r.IsPending() || wanted <= r.Withdrawn {
		return 0
	}
	return wanted
}

package state

// Replacement is used instead of a member's name for the new member that would replace a voter whose node is down.
const Replacement = "the replacement"

// LowestPriorityVoterPod returns the Pod with the lowest priority among the voters that hold a node, leaving out the
// named member. It is nil if there is none.
func (c *Cluster) LowestPriorityVoterPod(except string) *Pod {
	var lowest *Pod
	for _, m := range c.Voters() {
		if m.Name != except && m.OccupiesNode() && (lowest == nil || m.Pod.Priority < lowest.Priority) {
			lowest = m.Pod
		}
	}
	return lowest
}

// OccupiesNode reports whether the member's Pod is scheduled, and is neither terminating nor finished.
func (m Member) OccupiesNode() bool {
	return m.Pod != nil && m.Pod.Node != "" && !m.Pod.Terminating && !m.Pod.Finished
}

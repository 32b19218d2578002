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

// Priority is what a dry run has shown about a new Pod with some PriorityClass. A class's name says nothing about its
// rank: it can be created again with another value, while running Pods keep the former one.
type Priority struct {
	// Known means that admission has given the Pod this Value, and has said whether it NeverPreempts.
	Known         bool
	Value         int32
	NeverPreempts bool
	// Refused means that Kubernetes rejects the Pod, and OverQuota that it only has no room for it now.
	Refused, OverQuota bool
}

// Priorities are keyed by the Pod's template, and then by its PriorityClass.
type Priorities map[string]map[string]Priority

// MayPreempt reports whether a new Pod with this priority and class could preempt the voter. If the priority is
// unknown, any class other than the voter's may be a higher one.
func (p Priority) MayPreempt(class string, voter *Pod) bool {
	if p.Known {
		return p.Value > voter.Priority && !p.NeverPreempts
	}
	return !p.Refused && class != voter.PriorityClass
}

// ClassThatSpares returns the first of the wanted class, the voter's class and no class with which Kubernetes accepts a
// new Pod that cannot preempt the voter. If none qualifies, it returns the voter's class and false.
func ClassThatSpares(voter *Pod, wanted string, priorityOf func(class string) Priority) (string, bool) {
	for _, class := range []string{wanted, voter.PriorityClass, ""} {
		if p := priorityOf(class); !p.Refused && !p.MayPreempt(class, voter) {
			return class, true
		}
	}
	return voter.PriorityClass, false
}

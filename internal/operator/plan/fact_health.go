package plan

import (
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/state"
)

// majorityReady reports whether the kubelets find what may be a majority ready, so that only we cannot reach it. While
// etcd's list cannot be read, one of an even number may be a learner.
func majorityReady(c *state.Cluster) bool {
	ready, voters := 0, len(c.Voters())
	if !c.Etcd.Listed && voters%2 == 0 {
		voters--
	}
	for _, m := range c.Voters() {
		if m.Pod != nil && m.Pod.Ready && !m.Pod.Terminating {
			ready++
		}
	}
	return ready > 0 && ready >= quorum.Majority(voters)
}

// corrupt reports whether an alarm calls the member's data corrupt, or names nobody while this member's differs, and
// that a majority of the voters, without it, holds the same data: then it is known who is right.
func corrupt(c *state.Cluster, m state.Member) bool {
	return (c.CalledCorrupt(m.ID) || c.NobodyNamed() && c.HoldsOther(m)) && majorityAgrees(c)
}

func majorityAgrees(c *state.Cluster) bool { return c.Agreeing() >= quorum.Majority(len(c.Voters())) }

// QuorumMembers is the membership as the projection takes it.
func QuorumMembers(c *state.Cluster) []quorum.Member {
	list := make([]quorum.Member, 0, len(c.Members))
	for _, m := range c.Members {
		if m.Listed || !c.Etcd.Listed {
			list = append(list, quorum.Member{ID: m.ID, Voter: !m.Learner, Healthy: m.Health == state.Healthy})
		}
	}
	for _, f := range c.Etcd.Unmanaged {
		list = append(list, quorum.Member{ID: f.ID, Voter: !f.Learner})
	}
	return list
}

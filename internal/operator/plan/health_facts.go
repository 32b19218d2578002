package plan

import (
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/state"
)

// majorityReady reports whether the kubelets see a possible majority as ready, so that only the operator cannot reach
// it. While etcd's member list is unknown, one of an even number of members may be a learner.
func majorityReady(c *state.Cluster) bool {
	ready, voters := 0, c.VoterCount()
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

// corrupt reports whether the member is known to be corrupt: an alarm names it, or names no member while its hash
// differs, and a majority of the voters without it has identical data.
func corrupt(c *state.Cluster, m state.Member) bool {
	return (c.CalledCorrupt(m.ID) || c.NoMemberNamed() && c.HoldsOther(m)) && majorityAgrees(c)
}

func majorityAgrees(c *state.Cluster) bool { return c.Agreeing() >= quorum.Majority(c.VoterCount()) }

// QuorumMembers returns the membership in the form that quorum.Project takes.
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

// project reports whether the change leaves a proven majority behind.
func project(c *state.Cluster, kind quorum.Kind, id uint64) quorum.Verdict {
	return quorum.Project(QuorumMembers(c), quorum.Change{Kind: kind, Member: id})
}

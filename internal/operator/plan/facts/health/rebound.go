package health

import (
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/state"
)

// ReboundVoters are the voters whose PVC is now bound to another PersistentVolume, as after a restore by a backup tool,
// and may hold data.
func ReboundVoters(c *state.Cluster) []state.Member {
	return c.MembersWith(func(m state.Member) bool { return !m.Learner && m.Rebound() && WhyDataLost(c, m) == "" })
}

// DependsOnRebound reports whether some voters' PVCs are now bound to other PersistentVolumes, as after a restore by a
// backup tool, and the other voters can never form a majority.
func DependsOnRebound(c *state.Cluster) bool {
	if !c.Formed() || len(ReboundVoters(c)) == 0 {
		return false
	}
	voters := c.VoterCount()
	if !c.Etcd.Listed {
		voters = max(voters, len(c.Latch.Launched))
	}
	original := c.MembersWith(func(m state.Member) bool { return !m.Learner && !m.Rebound() && WhyDataLost(c, m) == "" })
	return len(original) < quorum.Majority(voters)
}

// ReboundNotice tells the user that the data of these members is a copy on other PersistentVolumes.
func ReboundNotice(c *state.Cluster, members []string) string {
	if from := c.CopiedFrom(); from != "" {
		return "the data is a copy from namespace " + from + ", and a recovery makes it a separate cluster"
	}
	return "the data of " + state.Abbreviate(members) +
		" was restored to different PersistentVolumes and may be an older copy"
}

package state

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/cluster/quorum"
)

// LeaderConnection says whether the leader hears from a member (etcd's metric etcd_network_active_peers).
type LeaderConnection int

const (
	// PeerUnknown means that the leader was not asked, or could not be.
	PeerUnknown LeaderConnection = iota
	// PeerInactive means that the leader hears nothing from the member.
	PeerInactive
	// PeerActive means that the leader is connected to the member, so it runs.
	PeerActive
)

// Hash is the hash of a member's data. Two members have the same data when all fields are equal.
type Hash struct {
	// Value is the hash of the keys up to Revision, without those that were compacted away up to Compacted.
	Value     uint32
	Revision  int64
	Compacted int64
}

// CountVotersWithSameHash returns the size of the largest group of voters with equal hashes, ignoring those with a
// corruption alarm.
func (c *Cluster) CountVotersWithSameHash() int {
	_, voters := c.mostCommonHash()
	return voters
}

// mostCommonHash is the hash that most voters share, and how many do.
func (c *Cluster) mostCommonHash() (shared Hash, most int) {
	votes := map[Hash]int{}
	for _, m := range c.Voters() {
		if m.Hash == nil || c.HasCorruptAlarm(m.ID) {
			continue
		}
		votes[*m.Hash]++
		if votes[*m.Hash] > most {
			shared, most = *m.Hash, votes[*m.Hash]
		}
	}
	return shared, most
}

// HashMatchesMajority reports whether the member holds the data that a majority of the voters holds.
func (c *Cluster) HashMatchesMajority(m Member) bool {
	shared, voters := c.mostCommonHash()
	return m.Hash != nil && *m.Hash == shared && voters >= quorum.Majority(c.VoterCount())
}

// HashDiffersFromMajority reports whether the member's data differs from the data of a majority of the voters at the
// same revision.
func (c *Cluster) HashDiffersFromMajority(m Member) bool {
	shared, voters := c.mostCommonHash()
	return m.Hash != nil && m.Hash.Value != shared.Value && m.Hash.Revision == shared.Revision &&
		m.Hash.Compacted == shared.Compacted && voters >= quorum.Majority(c.VoterCount())
}

// HashCommand is the command that compares the data of the running members. It runs in each member's own Pod, because
// Services do not route to Pods that are not ready.
// With authentication, etcdctl may have no permissions there.
func (c *Cluster) HashCommand() string {
	if c.Authentication.Enabled {
		return fmt.Sprintf("kubectl quorate ctl %s -n %s -- endpoint hashkv", c.Object.Name, c.Object.Namespace)
	}
	var running []string
	for _, m := range c.Members {
		if m.Pod != nil && m.Pod.Running {
			running = append(running, m.Name)
		}
	}
	return fmt.Sprintf("for m in %s; do kubectl -n %s exec $m -- etcdctl endpoint hashkv; done",
		strings.Join(running, " "), c.Object.Namespace)
}

package plan

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
)

// staleAddress is the longest that DNS is expected to return a member's former address: 30 s in CoreDNS or kube-dns, 30
// s more in NodeLocal DNSCache, and a few seconds for etcd to dial again. The operator waits this long only if it has
// no evidence.
const staleAddress = 75 * time.Second

// link is the connection between two followers. A follower proves its connection to the leader by being healthy.
type link struct{ a, b state.Member }

// followerLinks are the links between all healthy followers other than the given member.
func followerLinks(c *state.Cluster, without uint64) []link {
	followers := slices.DeleteFunc(c.Voters(), func(m state.Member) bool {
		return m.ID == without || m.ID == c.Etcd.Leader || m.Health != state.Healthy
	})
	var links []link
	for i, a := range followers {
		for _, b := range followers[i+1:] {
			links = append(links, link{a, b})
		}
	}
	return links
}

// up reports whether either member reports the other as connected. One is enough: a member that can dial its peer
// receives through that stream and sends through the pipeline (etcd rafthttp/peer.go, pick), while the peer, which
// still dials the former address, reports the link as down.
func (l link) up() bool { return l.a.Links[l.b.ID] || l.b.Links[l.a.ID] }

// down reports whether both members were asked, and neither is connected to the other.
func (l link) down() bool { return !l.up() && l.a.Links != nil && l.b.Links != nil }

// fresh reports whether one of the members started so recently that DNS may still return its former address.
func (l link) fresh() bool { return min(l.a.Pod.RunningFor, l.b.Pod.RunningFor) < staleAddress }

func (l link) String() string { return l.a.Name + " and " + l.b.Name }

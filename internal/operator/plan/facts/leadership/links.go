package leadership

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
)

// StaleAddressTime is the longest that DNS is expected to return a member's former address: 30 s in CoreDNS or
// kube-dns, 30 s more in NodeLocal DNSCache, and a few seconds for etcd to dial again. The operator waits this long
// only if it has no evidence.
const StaleAddressTime = 75 * time.Second

// Link is the connection between two followers. A follower proves its connection to the leader by being healthy.
type Link struct{ A, B state.Member }

// FollowerLinks are the links between all healthy followers other than the given member.
func FollowerLinks(c *state.Cluster, without uint64) []Link {
	followers := slices.DeleteFunc(c.Voters(), func(m state.Member) bool {
		return m.ID == without || m.ID == c.Etcd.Leader || m.Health != state.Healthy
	})
	var links []Link
	for i, a := range followers {
		for _, b := range followers[i+1:] {
			links = append(links, Link{a, b})
		}
	}
	return links
}

// Up reports whether either member reports the other as connected. One is enough: a member that can dial its peer
// receives through that stream and sends through the pipeline (etcd rafthttp/peer.go, pick), while the peer, which
// still dials the former address, reports the link as down.
func (l Link) Up() bool { return l.A.Links[l.B.ID] || l.B.Links[l.A.ID] }

// Down reports whether both members have reported their connections, and neither is connected to the other.
func (l Link) Down() bool { return !l.Up() && l.A.Links != nil && l.B.Links != nil }

// MayHaveStaleDNS reports whether one of the members started so recently that DNS may still return its former address.
func (l Link) MayHaveStaleDNS() bool {
	return min(l.A.Pod.RunningFor, l.B.Pod.RunningFor) < StaleAddressTime
}

func (l Link) String() string { return l.A.Name + " and " + l.B.Name }

package source

import (
	"context"
	"net"
	"net/url"
	"slices"
	"sync"

	"github.com/quorate/quorate/internal/etcd"
)

// endpointConnections is so many that a Service of two members passes for one of them once in 65,536 times.
const endpointConnections = 16

// OwnURLs returns, for each member in the answer, a URL at which that member and no other responds, or "".
func OwnURLs(ctx context.Context, a Access, answer Answer) []string {
	own := make([]string, len(answer.Members))
	var all sync.WaitGroup
	for i, m := range answer.Members {
		all.Go(func() {
			for _, address := range candidateURLs(m, answer.Members, a.URLs) {
				if leadsOnlyTo(ctx, a, address, answer.ClusterID, m.ID) {
					own[i] = address
					return
				}
			}
		})
	}
	all.Wait()
	return own
}

// leadsOnlyTo reports whether the member responds at the address, and no other. The user's endpoints are often a
// Service, which chooses a member for each connection, so one response proves nothing about them.
func leadsOnlyTo(ctx context.Context, a Access, address string, cluster, member uint64) bool {
	connections := 1
	if slices.Contains(a.URLs, address) {
		connections = endpointConnections
	}
	for range connections {
		c, err := dial(ctx, a, address, cluster, etcd.ConnectTimeout)
		if err != nil {
			return false
		}
		c.Close()
		if c.first.GetMemberId() != member {
			return false
		}
	}
	return true
}

// Unreached returns the indexes of the URLs at which the cluster with this ID does not respond.
func Unreached(ctx context.Context, a Access, id uint64) []int {
	reached := make([]bool, len(a.URLs))
	var all sync.WaitGroup
	for i, address := range a.URLs {
		all.Go(func() {
			if c, err := dial(ctx, a, address, id, etcd.ConnectTimeout); err == nil {
				c.Close()
				reached[i] = true
			}
		})
	}
	all.Wait()
	var unreached []int
	for i := range reached {
		if !reached[i] {
			unreached = append(unreached, i)
		}
	}
	return unreached
}

// candidateURLs returns the URLs that may be a member's own, best first. Members also advertise the Service that they
// share, or localhost. The host of a peer URL is always their own, but their certificate may not be valid for it.
func candidateURLs(m etcd.Member, members []etcd.Member, endpoints []string) []string {
	var urls []string
	for _, peer := range m.PeerURLs {
		for _, client := range m.ClientURLs {
			p, badPeer := url.Parse(peer)
			c, badClient := url.Parse(client)
			if badPeer == nil && badClient == nil {
				urls = append(urls, c.Scheme+"://"+net.JoinHostPort(p.Hostname(), c.Port()))
			}
		}
	}
	var candidates []string
	for _, address := range slices.Concat(urls, m.ClientURLs, endpoints) {
		shared := slices.ContainsFunc(members, func(other etcd.Member) bool {
			return other.ID != m.ID && slices.Contains(other.ClientURLs, address)
		})
		if !shared && !slices.Contains(candidates, address) {
			candidates = append(candidates, address)
		}
	}
	return candidates
}

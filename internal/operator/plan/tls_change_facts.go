package plan

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
)

// peerURL is the URL that the member's next Pod listens on. Invariant: it is the URL that its peers dial, whatever the
// spec says. That is the one in etcd's member list or, while the list is unknown, the recorded one. It only ever
// changes from http to https.
func peerURL(c *state.Cluster, m state.Member) string {
	known := append([]string{m.PeerURL}, recordedPeerURLs(m)...)
	if i := slices.IndexFunc(known, state.SecureURL); i >= 0 {
		return known[i]
	}
	return cmp.Or(cmp.Or(known...), records.BootstrapPeerURL(c.Object, c.Latch, m.Slot))
}

// recordedPeerURLs are the peer URLs that the member's volume and Pod record.
func recordedPeerURLs(m state.Member) []string {
	var urls []string
	if m.Volume != nil {
		urls = append(urls, m.Volume.PeerURL)
	}
	if m.Pod != nil {
		urls = append(urls, m.Pod.PeerURL)
	}
	return urls
}

// joinerPeerURL is the peer URL of a new member. It uses https only if every member can dial that, because any of them
// may become the leader and have to send it a snapshot.
func joinerPeerURL(c *state.Cluster, slot int) string {
	return metadata.PeerURLWith(c.Object, slot, c.AllHaveCertificates())
}

// undialable reports whether etcd lists the member with https while its process still listens on http. It stays
// connected, because it dials its peers itself (etcd rafthttp/peer.go, pick), but two such members could not reach each
// other.
func undialable(m state.Member) bool {
	return state.SecureURL(m.PeerURL) && m.Pod != nil && state.PlainURL(m.Pod.PeerURL)
}

// peerURLUnrecorded reports whether the member would listen on http if it were started without etcd's member list.
func peerURLUnrecorded(m state.Member) bool {
	return state.SecureURL(m.PeerURL) && m.Volume != nil && state.PlainURL(m.Volume.PeerURL)
}

// usesTLS reports whether a record or a Pod shows that the cluster uses TLS, or has begun to.
func usesTLS(c *state.Cluster) bool {
	if c.Latch != nil && metadata.RecordsTLS(c.Latch.InitialCluster) {
		return true
	}
	secure := func(v state.Volume) bool { return state.SecureURL(v.PeerURL) }
	if c.Latch == nil && slices.ContainsFunc(unretired(c.Leftovers.Volumes), secure) {
		return true
	}
	return slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return m.Volume != nil && secure(*m.Volume) || m.Pod != nil && m.Pod.HasCertificates()
	})
}

// bootstrappedWithTLS reports whether the bootstrap used https, for a latch that was lost. The members' URLs may have
// changed since then, but the cluster ID that was derived from them has not.
func bootstrappedWithTLS(c *state.Cluster, o origin) bool {
	plainID := records.NewLatchWith(c.Object, o.generation, o.token, o.size, c.Version(), false).ClusterID
	return metadata.SpeaksTLS(c.Object) && !slices.ContainsFunc(c.Members, func(m state.Member) bool {
		return originOf(m) == o && (slices.ContainsFunc(recordedPeerURLs(m), state.PlainURL) ||
			m.Volume != nil && m.Volume.ClusterID == plainID || m.Pod != nil && m.Pod.ClusterID == plainID)
	})
}

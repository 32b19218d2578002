package trust

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
)

// NextPeerURL is the URL that the member's next Pod listens on. Invariant: it is the URL that its peers dial, whatever
// the spec says. That is the one in etcd's member list or, while the list is unknown, the recorded one. It only ever
// changes from http to https.
func NextPeerURL(c *state.Cluster, m state.Member) string {
	known := append([]string{m.PeerURL}, RecordedPeerURLs(m)...)
	if i := slices.IndexFunc(known, metadata.SecureURL); i >= 0 {
		return known[i]
	}
	return cmp.Or(cmp.Or(known...), records.BootstrapPeerURL(c.Object, c.Latch, m.Slot))
}

// RecordedPeerURLs are the peer URLs that the member's volume and Pod record.
func RecordedPeerURLs(m state.Member) []string {
	var urls []string
	if m.Volume != nil {
		urls = append(urls, m.Volume.PeerURL)
	}
	if m.Pod != nil {
		urls = append(urls, m.Pod.PeerURL)
	}
	return urls
}

// AwaitsTLSRestart reports whether etcd lists the member with https while its process still listens on http. The member
// stays connected, because it dials its peers itself (etcd rafthttp/peer.go, pick), but two such members could not
// reach each other.
func AwaitsTLSRestart(m state.Member) bool {
	return metadata.SecureURL(m.PeerURL) && m.Pod != nil && metadata.PlainURL(m.Pod.PeerURL)
}

// HTTPSPeerURLUnrecorded reports whether the member would listen on http if it were started without etcd's member list.
func HTTPSPeerURLUnrecorded(m state.Member) bool {
	return metadata.SecureURL(m.PeerURL) && m.Volume != nil && metadata.PlainURL(m.Volume.PeerURL)
}

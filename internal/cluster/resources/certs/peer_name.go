package certs

import (
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// DemandedCommonName returns the common name that members require of each other in the TLS mode, or "" if the provider
// of the certificates chooses it. During a mode change they may not require it yet; see AcceptsAnyPeerName.
func DemandedCommonName(c *v1alpha1.EtcdCluster) string {
	if mode := metadata.TLSMode(c); mode == v1alpha1.TLSDisabled || mode == v1alpha1.TLSSecrets {
		return ""
	}
	return PeerCommonName(c)
}

// DemandedName is the common name that members require of their peers; empty if any name is accepted.
func DemandedName(c *v1alpha1.EtcdCluster, anyPeerName bool) string {
	if anyPeerName {
		return ""
	}
	return DemandedCommonName(c)
}

// DemandedBy returns the common name that the Pod's etcd requires of its peers, or "" if it accepts any.
func DemandedBy(p state.Pod) string { return p.Flag(FlagPeerName) }

// AcceptsAnyPeerName reports whether members must not require the mode's common name yet, because a member may still
// present a certificate with another name, as after mode Secrets. etcd checks the name on both ends of a connection
// (client/pkg/transport, TLSInfo.baseConfig), so a member that requires a name the others lack is cut off. Members that
// already require it keep doing so, even if something is lost, corrupt or temporarily not observed, unless the
// published certificate has another name that only a rotation can change. Requiring it again takes a restart, so that
// waits for the end of a rotation, which restarts the members anyway.
func AcceptsAnyPeerName(c *state.Cluster) bool {
	name := DemandedCommonName(c.Object)
	if c.TLS == nil || name == "" {
		return false
	}
	cert := c.TLS.Certificates[state.PeerCertificate]
	running, demanded, shown := false, false, true
	for _, m := range c.Members {
		if m.Pod == nil || !m.Pod.HasCertificates() {
			continue
		}
		running = true
		demanded = demanded || DemandedBy(*m.Pod) == name
		shown = shown && m.Certificates.Peer == cert.Fingerprint
	}
	switch {
	case cert.Accepted() && cert.CommonName != name:
		return !demanded || !c.CanIssue(state.PeerCertificate)
	case demanded || !running:
		return false
	default:
		unreadable := slices.ContainsFunc(c.Leftovers.Foreign, func(o state.ForeignObject) bool { return o.Kind == "Pod" })
		return !cert.Accepted() || !shown || unreadable || c.TLS.Peer.Previous != nil
	}
}

// FlagPeerName is etcd's flag for the common name that a member requires of its peers.
const FlagPeerName = "peer-cert-allowed-cn"

// Package trust says whether members accept each other's and the operator's connections, while a CA is rotated or TLS
// is enabled.
package trust

import "github.com/quorate/quorate/internal/cluster/state"

// TrustsIssuer reports whether the Pod trusts the CA of a published certificate, or its CA bundle is unknown because
// the ConfigMap was lost.
func TrustsIssuer(t *state.TLS, p state.Pod, name state.CertificateName) bool {
	if t == nil {
		return true // without TLS, no certificate is checked
	}
	a := t.CA(name.Side())
	if !t.KnowsTrustedCAs(p) {
		return true
	}
	for _, ca := range []*state.CA{&a.Signer, a.Next, a.Previous} {
		if ca != nil && ca.ID == t.Certificates[name].Issuer {
			return t.PodTrusts(p, name.Side(), *ca)
		}
	}
	return false
}

// RejectsNewMembers reports whether the voter would reject a new member's peer certificate until the voter has
// restarted. A new member also cannot join if the only voter cannot be dialed.
func RejectsNewMembers(c *state.Cluster, m state.Member) bool {
	if AwaitsTLSRestart(m) && c.VoterCount() == 1 {
		return true
	}
	if c.TLS == nil || !c.TLS.Certificates[state.PeerCertificate].Accepted() ||
		m.Pod == nil || !c.TLS.KnowsTrustedCAs(*m.Pod) {
		return false
	}
	return !TrustsIssuer(c.TLS, *m.Pod, state.PeerCertificate) ||
		(ExpiredUntilCARotation(c, state.PeerCertificate) && c.TLS.HasOutdatedCABundle(*m.Pod))
}

// RejectsOperator reports whether the member rejects the operator's certificate until it restarts, so that only the
// operator cannot reach it.
func RejectsOperator(c *state.Cluster, m state.Member) bool {
	return m.Health == state.Unknown && m.Pod != nil && c.TLS.HasOutdatedCABundle(*m.Pod) &&
		!TrustsIssuer(c.TLS, *m.Pod, state.OperatorCertificate)
}

// ExpiredUntilCARotation reports whether the published certificate has expired, and is not renewed before its CA is
// rotated.
func ExpiredUntilCARotation(c *state.Cluster, name state.CertificateName) bool {
	cert := c.TLS.Certificates[name]
	return cert.Accepted() && !c.Now.Before(cert.NotAfter) && !c.CanIssue(name)
}

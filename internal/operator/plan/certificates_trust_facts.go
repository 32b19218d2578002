package plan

import (
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/state"
)

// trustsIssuer reports whether the Pod trusts the CA of a published certificate, or its CA bundle is unknown because
// the ConfigMap was lost.
func trustsIssuer(t *state.TLS, p state.Pod, name state.CertificateName) bool {
	if t == nil {
		return true // plain text asks for nothing
	}
	a := t.CA(name.Side())
	if !t.Knows(p) {
		return true
	}
	for _, ca := range []*state.CA{&a.Signer, a.Next, a.Previous} {
		if ca != nil && ca.ID == t.Certificates[name].Issuer {
			return t.PodTrusts(p, name.Side(), *ca)
		}
	}
	return false
}

// acceptsRestarted reports whether the process in the Pod accepts the peer certificate of a member that starts now.
func acceptsRestarted(c *state.Cluster, p state.Pod) bool {
	return c.TLS == nil || trustsIssuer(c.TLS, p, state.PeerCertificate) && !expiredForGood(c, state.PeerCertificate)
}

// memberRejectingReturn names another member that would not accept this one once it has started again.
func memberRejectingReturn(c *state.Cluster, m state.Member) string {
	for _, other := range c.Members {
		if other.ID != m.ID && other.Pod != nil && !acceptsRestarted(c, *other.Pod) {
			return other.Name
		}
	}
	return ""
}

// rejectsJoiners reports whether the voter does not accept a peer certificate that is published before it has
// restarted. A new member also cannot join if the only voter cannot be dialed.
func rejectsJoiners(c *state.Cluster, m state.Member) bool {
	if undialable(m) && c.VoterCount() == 1 {
		return true
	}
	if c.TLS == nil || !c.TLS.Certificates[state.PeerCertificate].Accepted() || m.Pod == nil || !c.TLS.Knows(*m.Pod) {
		return false
	}
	return !trustsIssuer(c.TLS, *m.Pod, state.PeerCertificate) ||
		expiredForGood(c, state.PeerCertificate) && c.TLS.Outdated(*m.Pod)
}

// voterRejectingJoiners is a voter that keeps new members from joining, and that is the leader or can be restarted
// immediately; nil if there is none. Either it does not trust the CA of the published peer certificate, because the old
// CA was lost or has expired, or that certificate has expired and is renewed by a CA that it does not trust yet. Other
// such voters may only be restartable after a member has joined, or never, if their volume would be deleted with their
// Pod.
func voterRejectingJoiners(c *state.Cluster) *state.Member {
	voters := c.Voters()
	healthy := 0
	for _, m := range voters {
		healthy += rank(m.Health == state.Healthy)
	}
	for _, m := range voters {
		dispensable := len(voters) == 1 || healthy-rank(m.Health == state.Healthy) >= quorum.Majority(len(voters))
		if rejectsJoiners(c, m) && (m.ID == c.Etcd.Leader || dispensable && whyCannotStart(c, m) == "") {
			return &m
		}
	}
	return nil
}

// lockedOut reports whether the member rejects the operator's certificate until it restarts, so that only the operator
// cannot reach it.
func lockedOut(c *state.Cluster, m state.Member) bool {
	return m.Health == state.Unknown && m.Pod != nil && c.TLS.Outdated(*m.Pod) &&
		!trustsIssuer(c.TLS, *m.Pod, state.OperatorCertificate)
}

// lostByRestart reports whether a member is unreachable until it restarts, but would not come back because its volume
// would be deleted with its Pod. Only an administrator can decide whether it is needed.
func lostByRestart(c *state.Cluster, m state.Member) bool {
	v := m.Volume
	return !c.Ephemeral() && lockedOut(c, m) && (v == nil || v.Vanishing() != "" || v.PV.NoNode())
}

// expiredForGood reports whether the published certificate has expired, and is not renewed before its CA is rotated.
func expiredForGood(c *state.Cluster, name state.CertificateName) bool {
	cert := c.TLS.Certificates[name]
	return cert.Accepted() && !c.Now.Before(cert.NotAfter) && !c.CanIssue(name)
}

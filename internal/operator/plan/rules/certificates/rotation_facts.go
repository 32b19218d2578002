package certificates

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
)

// noPodTrustsCA reports whether no Pod trusts the recorded CA, because an outdated Secret or one from another cluster
// was restored. Certificates signed by it would disconnect the members.
func noPodTrustsCA(c *state.Cluster, side state.Side) bool {
	t, known := c.TLS, false
	a := t.CA(side)
	for _, p := range c.Pods() {
		trust, found := t.Trusts[p.Trust]
		if !found {
			continue
		}
		known = true
		if t.PodTrusts(p, side, a.Signer) || (a.Previous != nil && slices.ContainsFunc(a.Previous.Certificates,
			func(former string) bool { return slices.Contains(trust.Of(side), former) })) {
			return false
		}
	}
	return a.Recorded && known
}

// unreadablePods names the Pods with the cluster's label or name that cannot be read, or belong to something else. They
// may run members.
func unreadablePods(c *state.Cluster) []string {
	var names []string
	for _, o := range c.Leftovers.Foreign {
		if o.Kind == "Pod" {
			names = append(names, o.Name)
		}
	}
	return names
}

// podsNotTrusting names the Pods whose process does not trust the CA, or whose CA bundle is unknown.
func podsNotTrusting(c *state.Cluster, side state.Side, ca state.CA) []string {
	names := unreadablePods(c)
	for _, p := range c.Pods() {
		if !c.TLS.PodTrusts(p, side, ca) {
			names = append(names, p.Name)
		}
	}
	return names
}

// secretsIssuedByOtherCA names the Secrets of the peer or client certificates (depending on side) that the current
// signing CA did not issue.
func secretsIssuedByOtherCA(c *state.Cluster, side state.Side, a state.CAState) []string {
	var names []string
	for _, name := range state.CertificateNames() {
		if cert := c.TLS.Certificates[name]; name.Side() == side && cert.Issuer != a.Signer.ID {
			names = append(names, "Secret "+cert.Secret)
		}
	}
	return names
}

// whyCARotationIsDue says why the CA must be replaced; empty if it need not be. urgent means that this cannot wait for
// the previous rotation to finish.
func whyCARotationIsDue(c *state.Cluster, side state.Side, a state.CAState) (why string, urgent bool) {
	if !c.TLS.Managed {
		ca, problem := externalCA(c, side)
		if problem == "" && ca.ID != a.Signer.ID {
			return "the certificate source has a new CA", true
		}
		return "", false
	}
	switch wanted := certs.CARotation(c.Object); {
	case !a.Signer.Key:
		return "its private key is missing", true
	case !c.Now.Before(a.Signer.RenewAt):
		return "two thirds of its lifetime have passed", !c.Now.Before(halfwayToExpiry(a.Signer.RenewAt, a.Signer.NotAfter))
	case wanted != "" && wanted != a.Rotation:
		return "spec.tls.caRotation asks for it", false
	default:
		return "", false
	}
}

// whyNextCACannotSign says why the new CA of a rotation cannot replace the current signing CA; empty when it can.
func whyNextCACannotSign(c *state.Cluster, side state.Side, next state.CA) string {
	ca, problem := externalCA(c, side)
	switch {
	case !c.TLS.Managed && problem == "" && ca.ID != next.ID:
		return "the CA of the certificate source changed again"
	case c.TLS.Managed && !next.Key:
		return "the private key of the new CA is missing"
	case c.TLS.Managed && caExpired(c, next):
		return "the new CA has expired"
	default:
		return ""
	}
}

// oldCAUnusable reports whether switching to the next CA at once can do no harm: certificates from the current CA are
// no longer accepted, or the cluster has no quorum and cannot regain it without a certificate that can no longer be
// issued. It is false while members are serving over existing connections, which would be lost.
func oldCAUnusable(c *state.Cluster, side state.Side, a state.CAState) bool {
	needed := []state.CertificateName{state.PeerCertificate}
	if side == state.ClientSide {
		needed = []state.CertificateName{state.ServerCertificate, state.OperatorCertificate}
	}
	useless := func(name state.CertificateName) bool {
		cert := c.TLS.Certificates[name]
		return !c.CanIssue(name) && !cert.Remembered && (!cert.Accepted() || !c.Now.Before(cert.NotAfter))
	}
	return caExpired(c, a.Signer) || (!c.Etcd.Serving && !c.Ephemeral() && slices.ContainsFunc(needed, useless))
}

// mayRejectCommonName reports whether a running member might reject peers with this common name. For Pods whose
// requirement is unknown, a new certificate with the already published name changes nothing.
func mayRejectCommonName(c *state.Cluster, published state.Certificate, commonName string) bool {
	same := published.Accepted() && published.CommonName == commonName
	return (!same && len(unreadablePods(c)) > 0) || slices.ContainsFunc(c.Members, func(m state.Member) bool {
		if m.Pod == nil {
			return false
		}
		demanded := certs.DemandedBy(*m.Pod)
		return demanded != "" && demanded != commonName
	})
}

// isOtherCAStillRotating reports whether the other CA (the client CA for the peer side, and vice versa) is being
// rotated too, and is not ready to finish yet.
func isOtherCAStillRotating(c *state.Cluster, side state.Side) bool {
	other := state.PeerSide
	if side == state.PeerSide {
		other = state.ClientSide
	}
	a := c.TLS.CA(other)
	return a.Recorded &&
		(a.Next != nil || (other == state.ClientSide && a.Previous != nil && !isClientReloadPeriodOver(c, a)))
}

// isClientReloadPeriodOver reports whether the Secrets of all EtcdUsers are written, and the clients' grace period is
// over or an administrator has confirmed that they reloaded.
func isClientReloadPeriodOver(c *state.Cluster, a state.CAState) bool {
	if caExpired(c, a.Signer) {
		return true
	}
	vouched := c.Object.Annotations[v1alpha1.AnnotationClientsLoaded] == clientSecretContentID(c)
	return len(usersWithOutdatedSecrets(c, a)) == 0 && (vouched || !c.Now.Before(clientReloadPeriodEnd(c, a)))
}

// clientSecretContentID identifies the CA bundle and the issuer that are now in the client Secret. With this value in
// an annotation, the user confirms that all clients have reloaded the Secret.
func clientSecretContentID(c *state.Cluster) string {
	cert := c.TLS.Certificates[state.ClientCertificate]
	return certs.ClientsLoad(cert.Bundle, cert.Issuer)
}

// usersWithOutdatedSecrets names the EtcdUsers whose Secrets do not match the client Secret. If the CA or a certificate
// is about to expire, the rotation continues without them, because all other clients would lose access too.
func usersWithOutdatedSecrets(c *state.Cluster, a state.CAState) []string {
	if end := clientReloadHardDeadline(c, a); !end.IsZero() && !c.Now.Before(end) {
		return nil
	}
	var names []string
	for _, u := range c.TLS.Users {
		if u.Holds != clientSecretContentID(c) {
			names = append(names, u.Name)
		}
	}
	return names
}

// publishLag is how long the operator's cache may take to show a CA that was just published.
const publishLag = 5 * time.Second

// clientReloadPeriodStart is when the last client got the Secret that it must reload, and the EtcdUser that delayed
// this by a minute or more, if any. A user that was created later has nothing to reload. Times in the future are
// ignored, because the owner of an EtcdUser may be able to write its status.
func clientReloadPeriodStart(c *state.Cluster, a state.CAState) (since time.Time, last string) {
	published := a.Since
	if at := c.TLS.Certificates[state.ClientCertificate].Since; at.After(published) {
		published = at
	}
	since = published
	for _, u := range c.TLS.Users {
		if u.Since.After(since) && !u.Since.After(c.Now.Add(time.Minute)) && !u.Created.After(published.Add(publishLag)) {
			since, last = u.Since, u.Name
		}
	}
	if since.Sub(published) < time.Minute {
		return since, ""
	}
	return since, last
}

// clientReloadPeriodEnd is when the clients' grace period ends. The period is cut short if the CA or a certificate
// would expire first.
func clientReloadPeriodEnd(c *state.Cluster, a state.CAState) time.Time {
	since, _ := clientReloadPeriodStart(c, a)
	until := since.Add(certs.ClientGrace(c.Object))
	if end := clientReloadHardDeadline(c, a); !end.IsZero() && end.Before(until) {
		return end
	}
	return until
}

// clientReloadHardDeadline is the latest time to wait for clients, because the signing CA or a certificate that cannot
// be renewed is about to expire; zero if nothing is.
func clientReloadHardDeadline(c *state.Cluster, a state.CAState) (end time.Time) {
	sooner := func(at time.Time) {
		if end.IsZero() || at.Before(end) {
			end = at
		}
	}
	switch {
	case !c.TLS.Managed:
	case a.Next == nil:
		sooner(a.Signer.RenewAt)
	default:
		sooner(halfwayToExpiry(a.Signer.RenewAt, a.Signer.NotAfter))
	}
	for _, name := range state.CertificateNames() {
		cert := c.TLS.Certificates[name]
		if name.Side() == state.ClientSide && cert.Exists && !c.CanIssue(name) {
			sooner(halfwayToExpiry(cert.RenewAt, cert.NotAfter))
		}
	}
	return end
}

// halfwayToExpiry is the midpoint between the renewal time and the expiry.
func halfwayToExpiry(renewAt, notAfter time.Time) time.Time {
	return renewAt.Add(notAfter.Sub(renewAt) / 2)
}

func caExpired(c *state.Cluster, ca state.CA) bool { return !c.Now.Before(ca.NotAfter) }

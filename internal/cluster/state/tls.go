package state

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/pki"
)

// Side is peer or client traffic. Each has its own CAs, so that a client certificate cannot be used to join as a
// member.
type Side string

const (
	// PeerSide is the traffic among the members.
	PeerSide Side = "peer"
	// ClientSide is the traffic between clients and members.
	ClientSide Side = "client"
)

// CertificateName names one of the certificates that the cluster uses.
type CertificateName string

const (
	// PeerCertificate is what members present to each other.
	PeerCertificate CertificateName = "peer"
	// ServerCertificate is what members present to clients.
	ServerCertificate CertificateName = "server"
	// ClientCertificate is for the users of the cluster.
	ClientCertificate CertificateName = "client"
	// OperatorCertificate is the operator's own.
	OperatorCertificate CertificateName = "operator"
)

// CertificateNames lists all certificate names.
func CertificateNames() []CertificateName {
	return []CertificateName{PeerCertificate, ServerCertificate, ClientCertificate, OperatorCertificate}
}

// Side returns whether the certificate is for peer or client traffic.
func (n CertificateName) Side() Side {
	if n == PeerCertificate {
		return PeerSide
	}
	return ClientSide
}

// TLS is what is known of the certificates of a cluster. It holds no private key.
type TLS struct {
	// Managed reports whether the operator is the CA. Otherwise the certificates come from external Secrets.
	Managed bool
	// Peer and Client are the CAs for peer traffic and for client traffic.
	Peer, Client CAState
	// Certificates are the certificates that are published in Secrets, by name.
	Certificates map[CertificateName]Certificate
	// AnyPeerName reports whether members must accept any common name of one another for now.
	AnyPeerName bool
	// Trust is the name of the ConfigMap with the CA bundle that members should trust; empty while a CA is missing.
	Trust string
	// Trusts are the CA bundle ConfigMaps that exist, by name.
	Trusts map[string]CABundleConfigMap
	// Users are the EtcdUsers that have Secrets with a client certificate. They are only read during a rotation of the
	// client CA.
	Users []User
	// Damaged are the CA bundle ConfigMaps whose content does not match their name, with their resource versions.
	Damaged map[string]string
}

// CAState is which CAs are trusted for peer or client traffic, and which CA signs, as the CA's Secret records it.
type CAState struct {
	// Exists reports whether the Secret exists, and Recorded whether it can be read as well.
	Exists, Recorded bool
	// Problem says what is wrong with a Secret that exists but cannot be read.
	Problem string
	// Foreign means that the Secret has another controller, and Terminating that it is being deleted. Both are a Problem.
	Foreign, Terminating bool
	// Signer signs the certificates in use.
	Signer CA
	// Next will replace the signer; nil if no rotation is in progress.
	Next *CA
	// Previous is the replaced CA. It stays trusted until none of its certificates is in use; nil after a rotation.
	Previous *CA
	// Bundle is the hash of all trusted CAs.
	Bundle string
	// Since is when the current phase of a rotation began.
	Since time.Time
	// ReloadBy is when the signing CA's certificate from before its renewal expires, so members and clients must have
	// loaded the new one; zero if it was not renewed.
	ReloadBy time.Time
	// Rotation is the value of spec.tls.caRotation for which the CA was last rotated.
	Rotation string
	// Recovery is the ID of the quorum loss after which the CA was created from scratch; empty if there was none.
	Recovery string
}

// User is an EtcdUser whose Secrets must be updated when the client CA is rotated.
type User struct {
	// Name with its namespace: "shop/dns".
	Name string
	// Holds identifies the CAs and the issuer in the user's Secrets; see certs.ClientsLoad. Since is when that was
	// written.
	Holds string
	Since time.Time
	// Created is when the EtcdUser was created.
	Created time.Time
}

// CA is a certificate authority: one certificate, or several that its owner provides as a bundle.
type CA struct {
	// ID is a hash of the CA's certificates, whose fingerprints are Certificates.
	ID           string
	Certificates []string
	// Identities identify the CA's certificates, and stay the same when those are renewed with their keys; see
	// pki.Bundle.Identities.
	Identities []string
	// Serials are the serial numbers of the CA's certificates.
	Serials []string
	// NotBefore and NotAfter are those of the certificate that expires last. RenewAt is two thirds into that period.
	NotBefore, RenewAt, NotAfter time.Time
	// Key reports whether the operator holds the CA's private key.
	Key bool
}

// SameAs reports whether both are one CA, whose certificates may have been renewed with their keys.
func (ca CA) SameAs(other CA) bool {
	return ca.ID == other.ID || (len(ca.Identities) > 0 && slices.Equal(ca.Identities, other.Identities))
}

// Certificate is a certificate that is published in a Secret, for members or clients to use.
type Certificate struct {
	// Secret is the name of the certificate's Secret.
	Secret string
	// Exists reports whether the certificate can be read. Problem says why it cannot, or that the Secret belongs to
	// something else.
	Exists  bool
	Problem string
	// Foreign means that the Secret has another controller.
	Foreign bool
	// Fingerprint of the certificate, and its common name.
	Fingerprint, CommonName string
	// Hosts are the certificate's DNS names and IP addresses.
	Hosts []string
	// NamedSerials are the serial numbers by which the certificate's chain names issuers; see pki.NamedSerials.
	NamedSerials []string
	// Issuer is the ID of the cluster's CA that the certificate chains to; empty if it chains to none of them.
	Issuer string
	// NotBefore is when the certificate becomes valid. NotAfter is the earliest expiry in its chain, including the
	// intermediates and the CA. RenewAt is two thirds into the lifetime of the certificate that expires then.
	NotBefore, RenewAt, NotAfter time.Time
	// Issued is when the operator issued the certificate, to the second; zero if it was issued externally.
	Issued time.Time
	// Wanted is the certificate as the spec asks for it. Differs says how this one differs from that.
	Wanted  pki.Request
	Differs string
	// Bundle is the hash of the CAs that are published with the certificate.
	Bundle string
	// Since is when clients could first load the certificate's CAs and a certificate of its issuer; zero when that is not
	// recorded.
	Since time.Time
	// Remembered reports, for a certificate that is not Accepted, whether the operator still has the last good one in
	// memory.
	Remembered bool
	// External is the Secret that the certificate is taken from; nil if the operator issues the certificate.
	External *ExternalCertificate
}

// Accepted reports whether one of the cluster's CAs signed the certificate. No other certificate is accepted.
func (c Certificate) Accepted() bool { return c.Exists && c.Issuer != "" }

// ExternalCertificate is the Secret from which a certificate is taken, which the operator does not own.
type ExternalCertificate struct {
	// Secret is the Secret's name.
	Secret string
	// Problem says, in a sentence, why the Secret cannot be used; empty when it can.
	Problem string
	// NotIssued is cert-manager's own message about why it has not issued the certificate. It is only read while there is
	// a Problem, which then includes it, or a renewal is due.
	NotIssued string
	// Fingerprint and CommonName describe the Secret's certificate, and CA is the authority that comes with it.
	Fingerprint, CommonName string
	CA                      CA
	// NamedSerials are the serial numbers by which the certificate's chain names issuers.
	NamedSerials []string
	// NotBefore is when the Secret's certificate becomes valid. IssuersEnd is when the first CA in its chain expires, or
	// zero if there is none. The certificate is rejected after that, however long its own lifetime is.
	NotBefore, IssuersEnd time.Time
}

// CABundleConfigMap is a ConfigMap with the CA bundle that members trust. It is immutable, so a Pod that mounts it
// trusts exactly those CAs.
type CABundleConfigMap struct {
	// Peer and Client are the fingerprints of the CA certificates for peer traffic and for client traffic.
	Peer, Client []string
	// Identities identify the trusted CA certificates that have not expired; see CA.Identities.
	Identities map[Side][]string
	// ResourceVersion of the ConfigMap, and when it was created.
	ResourceVersion string
	Created         time.Time
}

// Of returns the fingerprints of the CAs that are trusted for peer or client traffic.
func (t CABundleConfigMap) Of(side Side) []string {
	if side == PeerSide {
		return t.Peer
	}
	return t.Client
}

// CA returns the state of the CAs for peer or client traffic.
func (t *TLS) CA(side Side) CAState {
	if side == PeerSide {
		return t.Peer
	}
	return t.Client
}

// Usable reports whether all certificates that a member needs to start exist.
func (t *TLS) Usable() bool {
	if t == nil {
		return true
	}
	_, published := t.Trusts[t.Trust]
	return t.Trust != "" && published && t.Certificates[PeerCertificate].Exists && t.Certificates[ServerCertificate].Exists
}

// Revision identifies the certificates that the members should serve. It changes with each renewal.
func (t *TLS) Revision() string {
	peer, server := t.Certificates[PeerCertificate].Fingerprint, t.Certificates[ServerCertificate].Fingerprint
	if peer == "" || server == "" {
		return ""
	}
	return peer[:16] + "-" + server[:16]
}

// ServedCertificates are the fingerprints of the certificates that a member was seen to serve; empty where it was not
// seen.
type ServedCertificates struct{ Peer, Server string }

// ServesCurrentCertificates reports whether the member was seen to serve the certificates that are published.
func (t *TLS) ServesCurrentCertificates(m Member) bool {
	return m.Certificates.Peer == t.Certificates[PeerCertificate].Fingerprint &&
		m.Certificates.Server == t.Certificates[ServerCertificate].Fingerprint
}

// ServesOutdatedCertificate reports whether the member was seen to serve another certificate than the one that is
// published.
func (t *TLS) ServesOutdatedCertificate(m Member) bool {
	return (m.Certificates.Peer != "" && m.Certificates.Peer != t.Certificates[PeerCertificate].Fingerprint) ||
		(m.Certificates.Server != "" && m.Certificates.Server != t.Certificates[ServerCertificate].Fingerprint)
}

// PodTrusts reports whether the Pod's etcd trusts the CA for peer or client traffic. It is false if the Pod's CA bundle
// is unknown.
func (t *TLS) PodTrusts(p Pod, side Side, ca CA) bool {
	hasAll := func(has, wanted []string) bool {
		return len(wanted) > 0 && !slices.ContainsFunc(wanted, func(id string) bool { return !slices.Contains(has, id) })
	}
	trust := t.Trusts[p.Trust]
	return hasAll(trust.Of(side), ca.Certificates) || hasAll(trust.Identities[side], ca.Identities)
}

// IsSigner reports whether ca is the CA that signs peer or client certificates, or a renewal of that CA that all
// members and clients accept already.
func (c *Cluster) IsSigner(side Side, ca CA) bool {
	signer := c.TLS.CA(side).Signer
	if ca.ID == signer.ID {
		return true
	}
	distrusts := func(p Pod) bool { return !c.TLS.PodTrusts(p, side, ca) }
	return ca.SameAs(signer) && c.Now.Before(signer.NotAfter) && !slices.ContainsFunc(c.Pods(), distrusts) &&
		!c.TLS.certificateNamesChangedSerial(side, signer, ca)
}

// certificateNamesChangedSerial reports whether a peer or client certificate, published or about to be, names a serial
// number that only one of the CAs has. OpenSSL clients that have the other CA would reject it.
func (t *TLS) certificateNamesChangedSerial(side Side, one, other CA) bool {
	changed := func(serial string) bool {
		return slices.Contains(one.Serials, serial) != slices.Contains(other.Serials, serial)
	}
	for name, cert := range t.Certificates {
		named := cert.NamedSerials
		if cert.External != nil {
			named = slices.Concat(named, cert.External.NamedSerials)
		}
		if name.Side() == side && slices.ContainsFunc(named, changed) {
			return true
		}
	}
	return false
}

// KnowsTrustedCAs reports whether the operator knows what the process of a Pod trusts.
func (t *TLS) KnowsTrustedCAs(p Pod) bool {
	_, known := t.Trusts[p.Trust]
	return known
}

// HasOutdatedCABundle reports whether the Pod trusts a different CA bundle than the current one.
func (t *TLS) HasOutdatedCABundle(p Pod) bool { return t != nil && t.Trust != "" && p.Trust != t.Trust }

// CABundleWasRecreated reports whether the Pod's CA bundle ConfigMap was recreated after the Pod was created. The Pod
// may have mounted the old ConfigMap, and then keeps it forever, because a kubelet never rereads an immutable ConfigMap
// (kubernetes/pkg/kubelet/util/manager/watch_based_manager.go).
func (t *TLS) CABundleWasRecreated(p Pod) bool {
	return t != nil && t.Trusts[p.Trust].Created.After(p.Created)
}

// CanIssue reports whether the certificate can be issued by the CA that currently signs.
func (c *Cluster) CanIssue(name CertificateName) bool {
	signer := c.TLS.CA(name.Side()).Signer
	if source := c.TLS.Certificates[name].External; source != nil {
		return source.Problem == "" && c.IsSigner(name.Side(), source.CA)
	}
	return signer.Key && c.Now.Before(signer.NotAfter)
}

// Pods are all Pods of the cluster, including leftover Pods that belong to no member.
func (c *Cluster) Pods() []Pod {
	pods := append(make([]Pod, 0, len(c.Leftovers.Pods)+len(c.Members)), c.Leftovers.Pods...)
	for _, m := range c.Members {
		if m.Pod != nil {
			pods = append(pods, *m.Pod)
		}
	}
	return pods
}

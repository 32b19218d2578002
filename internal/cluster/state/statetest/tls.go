package statetest

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
)

// TLS converts the cluster built so far to TLS in mode Managed. Every URL is https, every certificate is new and valid,
// and all Pods trust and serve what is published. A cluster that has no Kubernetes objects yet gets no certificates
// either.
func (b *Builder) TLS() *Builder {
	return b.TLSFor(v1alpha1.TLSSpec{Mode: new(v1alpha1.TLSManaged)})
}

// TLSFor is like TLS, with the given TLS settings in the spec.
func (b *Builder) TLSFor(spec v1alpha1.TLSSpec) *Builder {
	c := b.c
	b.askForTLS(spec)
	if c.Latch == nil && len(c.Members) == 0 {
		return b
	}
	b.secure()
	b.publishCertificates()
	for i := range c.Members {
		if c.Members[i].Pod != nil {
			b.Load(c.Members[i].Slot)
			b.Serve(c.Members[i].Slot)
		}
	}
	return b
}

// EnableTLS changes the spec to mode Managed and publishes the certificates. The members stay in plain text.
func (b *Builder) EnableTLS() *Builder {
	b.askForTLS(v1alpha1.TLSSpec{})
	b.publishCertificates()
	return b
}

func (b *Builder) askForTLS(spec v1alpha1.TLSSpec) {
	c := b.c
	c.Object.Spec.TLS = &spec
	c.TLS = &state.TLS{
		Managed: true, Certificates: map[state.CertificateName]state.Certificate{},
		Trusts: map[string]state.CABundleConfigMap{},
	}
	for _, name := range state.CertificateNames() {
		c.TLS.Certificates[name] = state.Certificate{
			Secret: certs.CertificateSecretName(Name, name), Wanted: certs.CertificateRequest(c.Object, name, nil, 0),
		}
	}
}

func (b *Builder) publishCertificates() {
	for _, side := range Sides() {
		b.Record(side, func(a *state.CAState) {
			*a = state.CAState{Exists: true, Recorded: true, Signer: b.CA(string(side) + " 1"), Since: b.c.Now}
		})
	}
	b.Issue(state.CertificateNames()...).PublishTrust()
}

// Sides are the peer side and the client side.
func Sides() []state.Side { return []state.Side{state.PeerSide, state.ClientSide} }

// CA returns a new CA whose key the operator holds. Equal names produce equal CAs.
func (b *Builder) CA(name string) state.CA {
	ca := CAs(fingerprint("CA", name))
	ca.Key = true
	ca.NotBefore, ca.NotAfter = b.c.Now, b.c.Now.Add(certs.CALifetime(b.c.Object))
	ca.RenewAt = twoThirds(ca.NotBefore, ca.NotAfter)
	return ca
}

func twoThirds(from, to time.Time) time.Time { return from.Add(to.Sub(from) / 3 * 2) }

// CAs returns CA certificates, by fingerprint, that are provided as one bundle.
func CAs(certificates ...string) state.CA {
	slices.Sort(certificates)
	certificates = slices.Compact(certificates)
	return state.CA{ID: fingerprint("bundle", certificates...)[:16], Certificates: certificates}
}

// Record changes the record of a side's CA, and what is derived from it: the desired trust bundle, and which of its CAs
// issued the published certificates.
func (b *Builder) Record(side state.Side, change func(*state.CAState)) *Builder {
	t := b.c.TLS
	a := &t.Peer
	if side == state.ClientSide {
		a = &t.Client
	}
	change(a)
	a.Bundle = ""
	if a.Recorded {
		a.Bundle = CAs(Trusted(*a)...).ID
	}
	b.want()
	for name, cert := range t.Certificates {
		cert.Issuer = issuer(t.CA(name.Side()), b.issued[cert.Fingerprint])
		t.Certificates[name] = cert
	}
	return b
}

// want makes up what members are to trust and to demand.
func (b *Builder) want() {
	t, demanded := b.c.TLS, ""
	if !t.AnyPeerName {
		demanded = certs.DemandedCommonName(b.c.Object)
	}
	t.Trust = ""
	if t.Peer.Recorded && t.Client.Recorded {
		t.Trust = trustName(Trusted(t.Peer), Trusted(t.Client), demanded)
	}
}

// AnyPeerName sets whether members that start from now on accept any common name or require the mode's.
func (b *Builder) AnyPeerName(accepted bool) *Builder {
	b.c.TLS.AnyPeerName = accepted
	b.want()
	return b
}

// Trusted returns the fingerprints of all CAs of a side that must be trusted.
func Trusted(a state.CAState) []string {
	list := slices.Clone(a.Signer.Certificates)
	for _, ca := range []*state.CA{a.Next, a.Previous} {
		if ca != nil {
			list = append(list, ca.Certificates...)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// BeginRotation records the CA that will replace the signer.
func (b *Builder) BeginRotation(side state.Side, next state.CA) *Builder {
	return b.Record(side, func(a *state.CAState) {
		a.Next, a.Since, a.Rotation = &next, b.c.Now, certs.CARotation(b.c.Object)
	})
}

// SwitchCA lets the next CA sign.
func (b *Builder) SwitchCA(side state.Side) *Builder {
	return b.Record(side, func(a *state.CAState) {
		former := a.Signer
		former.Key = false
		if a.Previous != nil {
			former = CAs(slices.Concat(a.Previous.Certificates, former.Certificates)...)
		}
		a.Previous, a.Signer, a.Next, a.Since = &former, *a.Next, nil, b.c.Now
	})
}

// FinishRotation removes the previous CA from the trusted CAs.
func (b *Builder) FinishRotation(side state.Side) *Builder {
	return b.Record(side, func(a *state.CAState) { a.Previous, a.Since = nil, b.c.Now })
}

// Issue publishes new certificates from the current signing CAs.
func (b *Builder) Issue(names ...state.CertificateName) *Builder {
	for _, name := range names {
		b.serial++
		hash := fingerprint("certificate", string(name), strings.Repeat("+", b.serial))
		b.put(name, hash, b.c.TLS.Certificates[name].Wanted.CommonName, b.c.TLS.CA(name.Side()).Signer)
	}
	return b.Bundle(names...)
}

// Publish republishes an earlier certificate.
func (b *Builder) Publish(name state.CertificateName, former state.Certificate) *Builder {
	former.Since = b.c.Now
	b.c.TLS.Certificates[name] = former
	return b.Record(name.Side(), func(*state.CAState) {}).Bundle(name)
}

// put publishes a certificate of the CA, which may be an external one.
func (b *Builder) put(name state.CertificateName, hash, commonName string, ca state.CA) {
	if b.issued == nil {
		b.issued, b.commonNames = map[string]string{}, map[string]string{}
	}
	b.issued[hash], b.commonNames[hash] = ca.Certificates[0], commonName
	cert := b.c.TLS.Certificates[name]
	if b.issued[cert.Fingerprint] != b.issued[hash] {
		cert.Since = b.c.Now
	}
	cert.Exists, cert.Remembered, cert.Problem, cert.Differs, cert.Fingerprint = true, false, "", "", hash
	cert.CommonName = commonName
	cert.Issuer = issuer(b.c.TLS.CA(name.Side()), b.issued[hash])
	cert.NotBefore, cert.NotAfter = b.c.Now, b.c.Now.Add(certs.CertificateLifetime(b.c.Object))
	if cert.NotAfter.After(ca.NotAfter) && !ca.NotAfter.IsZero() {
		cert.NotAfter = ca.NotAfter
	}
	cert.RenewAt, cert.Issued = twoThirds(cert.NotBefore, cert.NotAfter), time.Time{}
	if cert.External == nil {
		cert.Issued = b.c.Now
	}
	b.c.TLS.Certificates[name] = cert
}

// Bundle publishes the CAs of their side with the certificates.
func (b *Builder) Bundle(names ...state.CertificateName) *Builder {
	return b.certificates(names, func(name state.CertificateName, cert *state.Certificate) {
		if bundle := b.c.TLS.CA(name.Side()).Bundle; cert.Bundle != bundle {
			cert.Bundle, cert.Since = bundle, b.c.Now
		}
	})
}

// PublishTrust publishes the desired trust bundle.
func (b *Builder) PublishTrust() *Builder {
	t := b.c.TLS
	t.Trusts[t.Trust] = state.CABundleConfigMap{Peer: Trusted(t.Peer), Client: Trusted(t.Client), ResourceVersion: "1"}
	return b
}

// Load makes the members' processes trust the desired trust bundle.
func (b *Builder) Load(slots ...int) *Builder {
	return b.each(slots, func(m *state.Member) {
		m.Pod.Trust, m.Pod.Args = b.c.TLS.Trust, b.Args(m.Slot, m.ID, m.Pod.Version)
	})
}

// Serve delivers the published certificates to the members, and records that the running members serve them.
func (b *Builder) Serve(slots ...int) *Builder {
	return b.each(slots, func(m *state.Member) {
		m.Pod.Certificates, m.Certificates = b.c.TLS.Revision(), state.ServedCertificates{}
		if m.Pod.Running {
			m.Certificates = b.served()
		}
	})
}

func (b *Builder) served() state.ServedCertificates {
	if b.c.TLS == nil {
		return state.ServedCertificates{}
	}
	certs := b.c.TLS.Certificates
	return state.ServedCertificates{
		Peer: certs[state.PeerCertificate].Fingerprint, Server: certs[state.ServerCertificate].Fingerprint,
	}
}

// Issuer is the fingerprint of the CA that issued a certificate.
func (b *Builder) Issuer(certificate string) string { return b.issued[certificate] }

// CommonName returns the common name of the certificate with the given fingerprint.
func (b *Builder) CommonName(certificate string) string { return b.commonNames[certificate] }

// issuer is the ID of the CA, or of those given together, among which the one with the fingerprint is.
func issuer(a state.CAState, hash string) string {
	for _, ca := range []*state.CA{&a.Signer, a.Next, a.Previous} {
		if ca != nil && slices.Contains(ca.Certificates, hash) {
			return ca.ID
		}
	}
	return ""
}

// certificates changes published certificates.
func (b *Builder) certificates(
	names []state.CertificateName, change func(state.CertificateName, *state.Certificate),
) *Builder {
	for _, name := range names {
		cert := b.c.TLS.Certificates[name]
		change(name, &cert)
		b.c.TLS.Certificates[name] = cert
	}
	return b
}

// trustName is made from the content, as the real one is.
func trustName(peer, client []string, demanded string) string {
	content := slices.Concat(peer, []string{"/"}, client, []string{"/", demanded})
	return Name + "-trust-" + fingerprint("trust", content...)[:10]
}

func fingerprint(kind string, parts ...string) string {
	sum := sha256.Sum256([]byte(kind + "/" + strings.Join(parts, "/")))
	return hex.EncodeToString(sum[:])
}

package statetest

import (
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Later advances time.
func (b *Builder) Later(d time.Duration) *Builder {
	b.c.Now = b.c.Now.Add(d)
	return b
}

// TLSSpec changes spec.tls.
func (b *Builder) TLSSpec(change func(*v1alpha1.TLSSpec)) *Builder {
	change(b.c.Object.Spec.TLS)
	return b
}

// LoseKey removes the private signing key of the side's CA.
func (b *Builder) LoseKey(side state.Side) *Builder {
	return b.Record(side, func(a *state.CAState) { a.Signer.Key = false })
}

// LoseCA deletes the Secrets of the sides' CAs.
func (b *Builder) LoseCA(sides ...state.Side) *Builder {
	for _, side := range sides {
		b.Record(side, func(a *state.CAState) { *a = state.CAState{} })
	}
	return b
}

// DamageCA makes the Secret of a side's CA unreadable.
func (b *Builder) DamageCA(side state.Side, problem string) *Builder {
	return b.Record(side, func(a *state.CAState) { *a = state.CAState{Exists: true, Problem: problem} })
}

// LoseCertificates deletes the Secrets of certificates.
func (b *Builder) LoseCertificates(names ...state.CertificateName) *Builder {
	return b.certificates(names, func(_ state.CertificateName, cert *state.Certificate) {
		*cert = state.Certificate{Secret: cert.Secret, Wanted: cert.Wanted, External: cert.External}
	})
}

// DamageCertificate makes a certificate's Secret unusable.
func (b *Builder) DamageCertificate(name state.CertificateName, problem string) *Builder {
	return b.LoseCertificates(name).certificates([]state.CertificateName{name},
		func(_ state.CertificateName, cert *state.Certificate) { cert.Problem = problem })
}

// Differ makes a certificate differ from the desired one.
func (b *Builder) Differ(name state.CertificateName, how string) *Builder {
	return b.certificates([]state.CertificateName{name},
		func(_ state.CertificateName, cert *state.Certificate) { cert.Differs = how })
}

// LoseTrusts deletes the trust bundle ConfigMaps.
func (b *Builder) LoseTrusts() *Builder {
	clear(b.c.TLS.Trusts)
	return b
}

// From makes all certificates come from external Secrets in this mode, as if they always had. Those are Secrets with a
// certificate from the current signing CA.
func (b *Builder) From(mode v1alpha1.TLSMode) *Builder {
	former := b.c.TLS.Trust
	b.TakeFrom(mode, false)
	b.certificates(state.CertificateNames(), func(_ state.CertificateName, cert *state.Certificate) {
		if cert.Exists {
			cert.CommonName, b.commonNames[cert.Fingerprint] = cert.External.CommonName, cert.External.CommonName
		}
	})
	t := b.c.TLS
	b.want()
	if t.Trust == former {
		return b
	}
	if trust, published := t.Trusts[former]; published {
		t.Trusts[t.Trust] = trust
		delete(t.Trusts, former)
	}
	for i := range b.c.Members {
		if m := &b.c.Members[i]; m.Pod != nil && m.Pod.Trust == former {
			b.Load(m.Slot)
		}
	}
	for i := range b.c.Leftovers.Pods {
		if p := &b.c.Leftovers.Pods[i]; p.Trust == former {
			p.Trust = t.Trust
		}
	}
	return b
}

// theirName is the common name of peers in certificates that are given in Secrets.
const theirName = "etcd.example.com"

// TakeFrom changes the mode. The external Secrets hold either the published certificates or other ones from the current
// signing CAs.
func (b *Builder) TakeFrom(mode v1alpha1.TLSMode, others bool) *Builder {
	b.c.TLS.Managed = false
	b.TLSSpec(func(s *v1alpha1.TLSSpec) {
		s.Mode, s.Secrets, s.CertManager = new(mode), nil, nil
		if mode == v1alpha1.TLSSecrets {
			s.Secrets = &v1alpha1.SecretsTLS{Peer: "my-peer", Server: "my-server", Client: "my-client"}
		} else {
			s.CertManager = &v1alpha1.CertManagerTLS{
				PeerIssuer: v1alpha1.IssuerReference{Name: "peers"}, ClientIssuer: v1alpha1.IssuerReference{Name: "clients"},
			}
		}
	})
	b.certificates(state.CertificateNames(), func(name state.CertificateName, cert *state.Certificate) {
		cert.Wanted = certs.CertificateRequest(b.c.Object, name, nil, 0)
		cert.External = &state.ExternalCertificate{
			Secret: certs.SourceSecretName(b.c.Object, name), Fingerprint: cert.Fingerprint,
			CommonName: cert.Wanted.CommonName, CA: b.c.TLS.CA(name.Side()).Signer,
		}
		if name == state.PeerCertificate && mode == v1alpha1.TLSSecrets {
			cert.External.CommonName = theirName
		}
		if others {
			b.serial++
			cert.External.Fingerprint = fingerprint("certificate of a source", string(name), strings.Repeat("+", b.serial))
		}
	})
	for _, side := range Sides() {
		if b.c.TLS.CA(side).Recorded {
			b.LoseKey(side)
		}
		b.ExternalCA(side, b.c.TLS.CA(side).Signer)
	}
	return b
}

// ExternalCA makes the external Secrets of a side provide the published certificates if this CA issued them, or else
// new ones.
func (b *Builder) ExternalCA(side state.Side, ca state.CA) *Builder {
	for _, name := range state.CertificateNames() {
		if name.Side() == side {
			b.Renew(name, ca)
		}
	}
	return b
}

// Renew makes one external Secret provide a certificate from the CA. It is a new one, unless that CA issued the
// current one.
func (b *Builder) Renew(name state.CertificateName, ca state.CA) *Builder {
	ca.Key = false
	return b.certificates([]state.CertificateName{name}, func(name state.CertificateName, cert *state.Certificate) {
		source := *cert.External
		if source.CA.ID != ca.ID {
			b.serial++
			source.Fingerprint = fingerprint("certificate of a source", string(name), strings.Repeat("+", b.serial))
		}
		source.CA, source.Problem = ca, ""
		cert.External = &source
	})
}

// Take publishes the certificate that its external Secret provides.
func (b *Builder) Take(name state.CertificateName) *Builder {
	source := b.c.TLS.Certificates[name].External
	b.put(name, source.Fingerprint, source.CommonName, source.CA)
	return b.Bundle(name)
}

// ExternalProblem makes an external Secret unusable.
func (b *Builder) ExternalProblem(name state.CertificateName, problem string) *Builder {
	return b.certificates([]state.CertificateName{name}, func(_ state.CertificateName, cert *state.Certificate) {
		cert.External = &state.ExternalCertificate{Secret: cert.External.Secret, Problem: problem}
	})
}

package certs

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/state"
)

// HasSource reports whether certificates are issued externally instead of by the operator.
func HasSource(c *v1alpha1.EtcdCluster) bool { return len(SourceSecretNames(c)) > 0 }

// SourceSecretNames returns the names of the Secrets that provide certificates.
func SourceSecretNames(c *v1alpha1.EtcdCluster) []string {
	var names []string
	for _, name := range state.CertificateNames() {
		if s := SourceSecretName(c, name); s != "" {
			names = append(names, s)
		}
	}
	return names
}

// ParseSource describes a Secret that provides a certificate, including why it is unusable, if it is.
func ParseSource(
	c *v1alpha1.EtcdCluster, certificate state.CertificateName, s *corev1.Secret, want pki.Request, now time.Time,
) state.ExternalCertificate {
	name := SourceSecretName(c, certificate)
	out := state.ExternalCertificate{Secret: name}
	if keepsSecret(c.Name, name) {
		out.Problem = "Secret " + name + " is managed by the operator: provide the certificate in a different Secret"
		return out
	}
	if s == nil {
		out.Problem = "Secret " + name + " does not exist"
		return out
	}
	pair, cert, bundle, err := CertificateIn(s)
	if err != nil {
		out.Problem = "Secret " + name + " " + err.Error()
		return out
	}
	out.Fingerprint, out.CommonName, out.CA = pki.Fingerprint(cert), cert.Subject.CommonName, CAOf(bundle)
	out.NotBefore, out.NamedSerials = cert.NotBefore, pki.NamedSerials(pair.Cert)
	if verified := bundle.Chain(pair.Cert); len(verified) > 1 {
		out.IssuersEnd = pki.FirstToEnd(verified[1:]).NotAfter
	}
	if certificate != state.PeerCertificate {
		want.CommonName = "" // only peers require one
	}
	if lacks := pki.Lacks(cert, want); lacks != "" {
		out.Problem = "Secret " + name + ": key " + corev1.TLSCertKey + ": the certificate " + lacks
		return out
	}
	for _, usage := range want.Usages() {
		if err := bundle.Verify(pair.Cert, usage, now); err != nil {
			out.Problem = "Secret " + name + ": key " + corev1.TLSCertKey + ": " + err.Error()
			return out
		}
	}
	return out
}

// keepsSecret reports whether the operator writes the Secret of this name.
func keepsSecret(cluster, name string) bool {
	return slices.ContainsFunc(state.CertificateNames(), func(certificate state.CertificateName) bool {
		return name == CertificateSecretName(cluster, certificate) || name == CAName(cluster, certificate.Side())
	})
}

package etcduser

import (
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
)

// Size limits of what is parsed from a Secret, in bytes. The largest key that the operator writes has 1.7 kB.
const (
	maxKey   = 2 << 10
	maxChain = 32 << 10
)

// errUnsigned says that cert-manager has to sign a certificate first.
var errUnsigned = errors.New("the certificate has not been requested from cert-manager yet")

// wantedCertificate describes the certificate that the user's spec asks for. The lifetime is at most the lifetime of
// the cluster's own certificates.
func wantedCertificate(u *v1alpha1.EtcdUser, c *v1alpha1.EtcdCluster) pki.Request {
	r := pki.Request{CommonName: permissions.Name(u), Client: true, Lifetime: certs.CertificateLifetime(c)}
	algorithm := certs.KeyAlgorithm(c)
	r.Key.RSA = algorithm == v1alpha1.KeyRSA
	if wanted := u.Spec.Certificate; wanted != nil {
		if wanted.Lifetime != nil {
			r.Lifetime = min(r.Lifetime, wanted.Lifetime.Duration)
		}
		if !ptr.Deref(wanted.WithCommonName, true) {
			r.CommonName, r.Organization = "", r.CommonName
		}
		r.Key = pki.KeyKind{
			RSA:         ptr.Deref(wanted.Algorithm, algorithm) == v1alpha1.KeyRSA,
			Traditional: ptr.Deref(wanted.Encoding, v1alpha1.KeyPKCS8) == v1alpha1.KeyTraditional,
		}
	}
	if certs.HasSource(c) {
		r.Lifetime = max(r.Lifetime, time.Hour) // cert-manager issues no shorter ones
	}
	return r
}

// reuseOrIssueKeyPair returns the certificate and key for all of the user's Secrets: the existing pair if it is
// reusable, and otherwise a new one. If no new one can be issued, problem says why, and pair is an existing one that
// the members still accept, or empty.
func (o observation) reuseOrIssueKeyPair(u *v1alpha1.EtcdUser) (pair pki.Pair, problem *reasons.Problem, err error) {
	want, has := wantedCertificate(u, o.cluster), o.storedKeyPairs()
	for _, p := range append(has, o.signed) {
		if o.isKeyPairReusable(u, p, want) {
			return p, nil, nil
		}
	}
	switch {
	case o.clockSkewed && !certs.HasSource(o.cluster):
		problem = new(noCertificateProblem(
			"no certificate is issued while the operator's clock differs from the API server's").
			Suggest(reasons.ClockSkew.Action))
	case !o.confirmed:
		return pair, nil, errSecretsNotReadLive
	case len(o.clientCA.signer.Key) > 0:
		pair, err = pki.Issue(o.clientCA.signer, want, o.now)
		return pair, nil, err
	case !certs.HasSource(o.cluster):
		problem = new(noCertificateProblem(fmt.Sprintf("the key of the client CA of EtcdCluster %s is lost",
			certs.ClusterOfUser(u))).Then("The operator replaces the CA and then issues the certificate"))
	case o.unsigned == nil && len(o.signed.Cert) == 0:
		return pair, nil, errUnsigned
	default:
		why := cmp.Or(o.unsigned, errors.New("the issuer signs with a CA that the "+
			"cluster does not use yet, or changes the name or the lifetime"))
		problem = new(reasons.WaitOn(v1alpha1.ReasonNoCertificate, fmt.Errorf("no new certificate was issued: %w", why)))
	}
	for _, p := range has {
		if o.membersAcceptCertificate(p) {
			return p, problem, nil
		}
	}
	return pair, problem, nil
}

// hasCurrentCertificate reports whether the Secrets hold a certificate that needs no renewal.
func (o observation) hasCurrentCertificate(u *v1alpha1.EtcdUser) bool {
	want := wantedCertificate(u, o.cluster)
	return o.clientCA != nil &&
		slices.ContainsFunc(o.storedKeyPairs(), func(p pki.Pair) bool { return o.isKeyPairReusable(u, p, want) })
}

// membersAcceptCertificate reports whether the members accept the certificate now.
func (o observation) membersAcceptCertificate(p pki.Pair) bool {
	return o.clientCA.bundle.Verify(p.Cert, x509.ExtKeyUsageClientAuth, o.now) == nil
}

func (o observation) isKeyPairReusable(u *v1alpha1.EtcdUser, p pki.Pair, want pki.Request) bool {
	c, err := pki.ParsePair(p)
	if err != nil || o.clientCA.signedBy.IssuerOf(p.Cert) == nil {
		return false
	}
	kind, err := pki.KeyKindOf(p)
	return err == nil && kind == want.Key && pki.Differs(c, want) == "" && !pki.Outlives(c, want) &&
		o.now.Before(o.renewAt(u, c)) && !o.now.Before(c.NotBefore)
}

// renewAt is when the certificate is due for renewal, by its lifetime or by the annotation on the user or its cluster.
// An external issuer's certificates do not show when they were issued, so the annotation does not apply to them.
func (o observation) renewAt(u *v1alpha1.EtcdUser, c *x509.Certificate) time.Time {
	at := pki.RenewAt(c)
	if certs.HasSource(o.cluster) {
		return at
	}
	for _, annotations := range []map[string]string{u.Annotations, o.cluster.Annotations} {
		asked, err := time.Parse(time.RFC3339, annotations[v1alpha1.AnnotationRenewCertificates])
		if err == nil && pki.IssuedAt(c).Add(time.Second).Before(asked) && asked.Before(at) {
			at = asked
		}
	}
	return at
}

// describePendingLifetime returns a sentence for the status if a longer lifetime waits for the next renewal.
func (o observation) describePendingLifetime(u *v1alpha1.EtcdUser, c *x509.Certificate) string {
	wanted := wantedCertificate(u, o.cluster).Lifetime
	if certs.HasSource(o.cluster) || pki.HasLifetime(c.NotBefore, c.NotAfter, wanted) ||
		!slices.ContainsFunc(o.clientCA.signedBy.Certificates(), func(ca *x509.Certificate) bool {
			return c.NotAfter.Before(ca.NotAfter)
		}) {
		return ""
	}
	return "The longer lifetime applies from the next renewal. To renew now, set the annotation " +
		v1alpha1.AnnotationRenewCertificates + " to the current time"
}

// describeIgnoredRenewal returns a sentence to append to the status if the user's renewal annotation has no effect.
func describeIgnoredRenewal(u *v1alpha1.EtcdUser, c *v1alpha1.EtcdCluster) string {
	const ignored = ". The annotation " + v1alpha1.AnnotationRenewCertificates + " is ignored"
	asked := u.Annotations[v1alpha1.AnnotationRenewCertificates]
	switch _, err := time.Parse(time.RFC3339, asked); {
	case asked == "":
		return ""
	case certs.HasSource(c):
		return ignored + " with cert-manager: to renew the certificate, delete the Secrets"
	case err != nil:
		return ignored + ": set it to a timestamp such as 2026-11-30T12:00:00Z"
	default:
		return ""
	}
}

// storedKeyPairs returns the certificates in the user's Secrets with their keys. The user can put anything there, so it
// tries only one pair for each Secret in the spec. A certificate whose Secret holds no key is paired with the first key
// that is in a Secret without a certificate.
func (o observation) storedKeyPairs() []pki.Pair {
	var separate []byte
	for _, s := range o.wanted {
		if separate == nil && dataKeyOf(s, v1alpha1.ValueCertificate) == "" {
			separate = o.secretValue(s, v1alpha1.ValuePrivateKey, maxKey)
		}
	}
	var pairs []pki.Pair
	for _, s := range o.wanted {
		p := pki.Pair{Cert: o.secretValue(s, v1alpha1.ValueCertificate, maxChain), Key: separate}
		if dataKeyOf(s, v1alpha1.ValuePrivateKey) != "" {
			p.Key = o.secretValue(s, v1alpha1.ValuePrivateKey, maxKey)
		}
		if _, err := pki.ParsePair(p); err == nil {
			pairs = append(pairs, p)
		}
	}
	return pairs
}

// firstCertificateToExpire returns the certificate in the user's Secrets that expires first, or nil if there is none.
func (o observation) firstCertificateToExpire() *x509.Certificate {
	var first *x509.Certificate
	for _, s := range o.wanted {
		c, err := pki.ParseCertificate(o.secretValue(s, v1alpha1.ValueCertificate, maxChain))
		if err == nil && (first == nil || c.NotAfter.Before(first.NotAfter)) {
			first = c
		}
	}
	return first
}

// secretValue returns the data that the existing Secret holds under the key that s assigns to value. The result is nil
// if the data is missing or longer than limit.
func (o observation) secretValue(s v1alpha1.UserSecret, value v1alpha1.UserValue, limit int) []byte {
	if has := o.secrets[s.Name]; has != nil && len(has.Data[dataKeyOf(s, value)]) <= limit {
		return has.Data[dataKeyOf(s, value)]
	}
	return nil
}

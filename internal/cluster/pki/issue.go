package pki

import (
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"math/big"
	"net"
	"strings"
	"time"
)

// Backdate is how long before issuance a certificate becomes valid, so that peers with slow clocks accept it. A
// certificate is backdated by at most its lifetime. That way, two thirds of its validity period never pass before a
// third of the lifetime has, and a new certificate is never immediately due for renewal.
const Backdate = 2 * time.Hour

// NewCA creates a self-signed CA that can sign only leaf certificates, with a new ECDSA P-256 key in PKCS #8. It is
// valid from Backdate before now until lifetime after now.
//
// The name is the prefix of the subject's common name, truncated to the limit in RFC 5280. A random suffix makes every
// CA's subject unique: a TLS server announces the subjects of the CAs it trusts, so a client can tell which are in use.
func NewCA(name string, now time.Time, lifetime time.Duration) (Pair, error) {
	if name == "" {
		return Pair{}, errors.New("a CA needs a name")
	}
	from, to, err := validity(now, lifetime)
	if err != nil {
		return Pair{}, err
	}
	suffix := " " + strings.ToLower(rand.Text()[:12]) // 60 random bits
	template := &x509.Certificate{
		Subject:               pkix.Name{CommonName: cut(name, maxName-len(suffix)) + suffix},
		NotBefore:             from,
		NotAfter:              to,
		KeyUsage:              x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
		BasicConstraintsValid: true,
		IsCA:                  true,
		MaxPathLenZero:        true,
	}
	return sign(template, template, nil, KeyKind{})
}

// Issue signs a new leaf certificate with a new key. The result does not include the CA certificate.
//
// It is valid from Backdate before now until r.Lifetime after now, limited to the CA's validity period. Lifetimes get
// shorter as the CA approaches its expiry, so the CA must be rotated in time.
//
// Issue fails if the request is invalid, if ca is not a CA or is not valid at now, or if the CA's own constraints would
// cause the certificate to be rejected.
func Issue(ca Pair, r Request, now time.Time) (Pair, error) {
	if err := r.Validate(); err != nil {
		return Pair{}, err
	}
	issuer, key, err := loadPair(ca)
	if err != nil {
		return Pair{}, fmt.Errorf("CA: %w", err)
	}
	if err := requireCA(issuer); err != nil {
		return Pair{}, err
	}
	template, err := leaf(issuer, r, now)
	if err != nil {
		return Pair{}, err
	}
	p, err := sign(template, issuer, key, r.Key)
	if err != nil {
		return Pair{}, err
	}
	// The CA may be a user's, with constraints on names, usages or lengths of paths.
	for _, usage := range r.Usages() {
		if err := NewBundle(issuer).Verify(p.Cert, usage, now); err != nil {
			return Pair{}, fmt.Errorf("the CA is not allowed to issue this certificate: %w", err)
		}
	}
	return p, nil
}

// SigningRequest generates a client key and a PEM-encoded certificate signing request for an external CA.
func SigningRequest(r Request) (request, key []byte, err error) {
	signer, err := r.Key.generate()
	if err != nil {
		return nil, nil, err
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: r.subject()}, signer)
	if err != nil {
		return nil, nil, fmt.Errorf("create a certificate signing request: %w", err)
	}
	key, err = r.Key.encode(signer)
	return encode("CERTIFICATE REQUEST", der), key, err
}

func (r Request) subject() pkix.Name {
	name := pkix.Name{CommonName: r.CommonName}
	if r.Organization != "" {
		name.Organization = []string{r.Organization}
	}
	return name
}

// leaf is the template of a valid request.
func leaf(issuer *x509.Certificate, r Request, now time.Time) (*x509.Certificate, error) {
	if now.Before(issuer.NotBefore) {
		return nil, fmt.Errorf("the CA %s is not valid before %s: check for clock skew",
			describe(issuer), stamp(issuer.NotBefore))
	}
	left := issuer.NotAfter.Sub(now)
	if left < time.Second {
		return nil, fmt.Errorf("the CA %s expired at %s", describe(issuer), stamp(issuer.NotAfter))
	}
	from, to, err := validity(now, min(r.Lifetime, left))
	if err != nil {
		return nil, err
	}
	if from.Before(issuer.NotBefore) {
		from = issuer.NotBefore
	}
	w, err := r.wanted()
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		Subject:               r.subject(),
		NotBefore:             from,
		NotAfter:              to,
		KeyUsage:              x509.KeyUsageDigitalSignature,
		ExtKeyUsage:           r.Usages(),
		BasicConstraintsValid: true,
		DNSNames:              w.names,
	}
	for _, a := range w.addresses {
		template.IPAddresses = append(template.IPAddresses, net.ParseIP(a))
	}
	return template, nil
}

// validity is when a certificate that is issued now is valid, in the whole seconds of X.509.
func validity(now time.Time, lifetime time.Duration) (from, to time.Time, err error) {
	if now.IsZero() {
		return from, to, errors.New("the current time is not set")
	}
	if lifetime < time.Second {
		return from, to, fmt.Errorf("the lifetime %s is shorter than one second", lifetime)
	}
	from = now.Add(-min(Backdate, lifetime)).UTC().Truncate(time.Second)
	return from, now.Add(lifetime).UTC().Truncate(time.Second), nil
}

// sign makes a key and a certificate for it. Without the parent's key the certificate signs itself.
func sign(template, parent *x509.Certificate, parentKey crypto.Signer, kind KeyKind) (Pair, error) {
	key, err := kind.generate()
	if err != nil {
		return Pair{}, err
	}
	if parentKey == nil {
		parentKey = key
	}
	serial := make([]byte, 16)
	_, _ = rand.Read(serial) // never fails
	template.SerialNumber = new(big.Int).SetBytes(serial)
	der, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), parentKey)
	if err != nil {
		return Pair{}, fmt.Errorf("sign a certificate: %w", err)
	}
	keyPEM, err := kind.encode(key)
	if err != nil {
		return Pair{}, err
	}
	return Pair{Cert: encode(certificateType, der), Key: keyPEM}, nil
}

// requireCA says why a certificate must not sign others; nil when it may.
func requireCA(c *x509.Certificate) error {
	switch {
	case !c.BasicConstraintsValid || !c.IsCA:
		return fmt.Errorf("the certificate %s is not a CA: its basic constraints do not include CA:TRUE", describe(c))
	case c.KeyUsage != 0 && c.KeyUsage&x509.KeyUsageCertSign == 0:
		return fmt.Errorf("the certificate %s is not a CA: its key usage does not allow it to sign certificates",
			describe(c))
	}
	return nil
}

// IssuedAt returns when Issue created the certificate, to the second.
func IssuedAt(c *x509.Certificate) time.Time {
	return c.NotBefore.Add(min(Backdate, c.NotAfter.Sub(c.NotBefore)/2))
}

// RenewAt returns the time at which two thirds of the period from NotBefore to NotAfter have passed.
func RenewAt(c *x509.Certificate) time.Time {
	life := c.NotAfter.Sub(c.NotBefore) // at most 292 years
	return c.NotBefore.Add(life / 3 * 2)
}

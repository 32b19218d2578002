package pki

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Bundle is an immutable set of CA certificates that are trusted together. Equal sets have equal hashes. The zero value
// is the empty bundle, which trusts nothing.
type Bundle struct {
	certs []*x509.Certificate // the oldest first, then by content; each once
}

// ParseBundle reads the CA certificates in a PEM file. It fails if there are none, or if anything in the file is not a
// CA certificate.
func ParseBundle(bundlePEM []byte) (Bundle, error) {
	certs, err := parseCertificates(bundlePEM)
	if err != nil {
		return Bundle{}, err
	}
	for _, c := range certs {
		if err := requireCA(c); err != nil {
			return Bundle{}, err
		}
	}
	return NewBundle(certs...), nil
}

// NewBundle returns a bundle of the certificates, skipping nil ones. The caller must ensure that they are CAs.
func NewBundle(certs ...*x509.Certificate) Bundle {
	set := slices.DeleteFunc(slices.Clone(certs), func(c *x509.Certificate) bool { return c == nil })
	slices.SortFunc(set, func(a, b *x509.Certificate) int {
		return cmp.Or(a.NotBefore.Compare(b.NotBefore), bytes.Compare(a.Raw, b.Raw))
	})
	return Bundle{certs: slices.CompactFunc(set, (*x509.Certificate).Equal)}
}

// With returns the union of the bundles.
func (b Bundle) With(other Bundle) Bundle { return NewBundle(slices.Concat(b.certs, other.certs)...) }

// Contains reports whether the bundle trusts every CA in the other bundle.
func (b Bundle) Contains(other Bundle) bool {
	return !slices.ContainsFunc(other.certs, func(c *x509.Certificate) bool {
		return !slices.ContainsFunc(b.certs, c.Equal)
	})
}

// Empty reports whether the bundle has no CAs.
func (b Bundle) Empty() bool { return len(b.certs) == 0 }

// Certificates returns the CAs, oldest first. They are shared and must not be modified.
func (b Bundle) Certificates() []*x509.Certificate { return slices.Clone(b.certs) }

// PEM encodes the bundle without comments, oldest CA first. The result is empty for the empty bundle.
func (b Bundle) PEM() []byte {
	var out []byte
	for _, c := range b.certs {
		out = append(out, encode(certificateType, c.Raw)...)
	}
	return out
}

// Hash returns 16 hexadecimal digits that are the same for equal bundles, or "" for the empty bundle.
func (b Bundle) Hash() string {
	if b.Empty() {
		return ""
	}
	h := sha256.New()
	for _, c := range b.certs {
		h.Write(c.Raw)
	}
	return hex.EncodeToString(h.Sum(nil)[:8])
}

// String names the CAs.
func (b Bundle) String() string {
	if b.Empty() {
		return "no CA"
	}
	names := make([]string, len(b.certs))
	for i, c := range b.certs {
		names[i] = c.Subject.String()
	}
	return list("CA", names)
}

// Pool returns the bundle for crypto/tls. It is never nil, because crypto/tls would then use the system's CAs.
func (b Bundle) Pool() *x509.CertPool {
	pool := x509.NewCertPool()
	for _, c := range b.certs {
		pool.AddCert(c)
	}
	return pool
}

var signatures = newMemo[bool]()

func signed(ca, c *x509.Certificate) bool {
	if !bytes.Equal(ca.RawSubject, c.RawIssuer) {
		return false
	}
	// DER encodes the length of each certificate, so no other two have the same concatenation.
	valid, _ := signatures.of(slices.Concat(ca.Raw, c.Raw), func() (bool, error) {
		return c.CheckSignatureFrom(ca) == nil, nil
	})
	return valid
}

// Verify returns an error if a peer that trusts the bundle would reject the first certificate of a PEM chain at the
// given time and for the given usage. The other certificates serve as intermediates. Use Lacks to check the names. The
// error wraps the crypto/x509 error, such as x509.UnknownAuthorityError.
func (b Bundle) Verify(chainPEM []byte, usage x509.ExtKeyUsage, now time.Time) error {
	chain, err := parseChain(chainPEM)
	if err != nil {
		return err
	}
	if now.IsZero() {
		return errors.New("the current time is not set") // crypto/x509 would use the system's
	}
	_, err = chain[0].Verify(x509.VerifyOptions{
		Roots:         b.Pool(),
		Intermediates: NewBundle(chain[1:]...).Pool(),
		CurrentTime:   now,
		KeyUsages:     []x509.ExtKeyUsage{usage},
	})
	if err != nil {
		return fmt.Errorf("the certificate %s, issued by %s: %w",
			describe(chain[0]), quote(chain[0].Issuer.String()), refusal{err, now})
	}
	return nil
}

// refusal rewords a crypto/x509 error so that it does not change over time and fits in a condition.
type refusal struct {
	err error
	at  time.Time
}

func (r refusal) Error() string {
	// The error from crypto/x509 includes the current time, which would change the status on every reconcile.
	invalid, is := errors.AsType[x509.CertificateInvalidError](r.err)
	if !is || invalid.Reason != x509.Expired {
		return cut(r.err.Error(), maxError)
	}
	if r.at.Before(invalid.Cert.NotBefore) {
		return fmt.Sprintf("%s is not valid until %s", describe(invalid.Cert), stamp(invalid.Cert.NotBefore))
	}
	return fmt.Sprintf("%s expired at %s", describe(invalid.Cert), stamp(invalid.Cert.NotAfter))
}

func (r refusal) Unwrap() error { return r.err }

// Identities returns a hash of each CA's subject, key and extensions, which a renewal does not change. Until they
// expire, CA certificates with the same identity verify the same certificates, except for NamedSerials.
func (b Bundle) Identities() []string {
	var list []string
	for _, c := range b.certs {
		parts := [][]byte{c.RawSubject, c.RawSubjectPublicKeyInfo}
		for _, e := range c.Extensions {
			parts = append(parts, slices.Concat([]byte(e.Id.String()), e.Value))
		}
		slices.SortFunc(parts, bytes.Compare)
		sum := sha256.Sum256(slices.Concat(parts...))
		list = append(list, hex.EncodeToString(sum[:]))
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// Unexpired returns the CAs that have not expired.
func (b Bundle) Unexpired(now time.Time) Bundle {
	return Bundle{slices.DeleteFunc(b.Certificates(), func(c *x509.Certificate) bool { return !now.Before(c.NotAfter) })}
}

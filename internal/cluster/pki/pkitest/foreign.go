package pkitest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"math/big"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/pki"
)

// Root is a third-party CA that can sign intermediate CAs, unlike the CAs that pki.NewCA creates.
func Root(t testing.TB, name string, now time.Time, lifetime time.Duration) pki.Pair {
	t.Helper()
	return Sign(t, pki.Pair{}, caTemplate(name, now, lifetime))
}

// Intermediate is a CA that the root has signed.
func Intermediate(t testing.TB, root pki.Pair, name string, now time.Time, lifetime time.Duration) pki.Pair {
	t.Helper()
	return Sign(t, root, caTemplate(name, now, lifetime))
}

func caTemplate(name string, now time.Time, lifetime time.Duration) *x509.Certificate {
	return &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, NotBefore: now, NotAfter: now.Add(lifetime),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
}

// Sign makes the CA sign exactly what is requested, as third-party CAs do, whereas pki.Issue never lets a certificate
// outlive its CA. Without a CA the certificate is self-signed.
func Sign(t testing.TB, ca pki.Pair, template *x509.Certificate) pki.Pair {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatalf("make a key: %v", err)
	}
	by := tls.Certificate{Leaf: template, PrivateKey: key}
	if len(ca.Cert) > 0 {
		if by, err = tls.X509KeyPair(ca.Cert, ca.Key); err != nil {
			t.Fatalf("read the CA: %v", err)
		}
	}
	template.SerialNumber = big.NewInt(1)
	der, err := x509.CreateCertificate(rand.Reader, template, by.Leaf, key.Public(), by.PrivateKey)
	if err != nil {
		t.Fatalf("sign %s: %v", template.Subject, err)
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatalf("encode a key: %v", err)
	}
	return pki.Pair{
		Cert: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		Key:  pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}),
	}
}

// NamingSerial signs the certificate again, with an authority key identifier that names the CA's serial number.
func NamingSerial(t testing.TB, ca, issued pki.Pair) pki.Pair {
	t.Helper()
	by, err := tls.X509KeyPair(ca.Cert, ca.Key)
	if err != nil {
		t.Fatalf("read the CA: %v", err)
	}
	id, err := asn1.Marshal(struct {
		Key    []byte   `asn1:"tag:0"`
		Serial *big.Int `asn1:"tag:2"`
	}{by.Leaf.SubjectKeyId, by.Leaf.SerialNumber})
	if err != nil {
		t.Fatalf("encode the key identifier: %v", err)
	}
	template := *Certificate(t, issued)
	template.ExtraExtensions = []pkix.Extension{{Id: asn1.ObjectIdentifier{2, 5, 29, 35}, Value: id}}
	der, err := x509.CreateCertificate(rand.Reader, &template, by.Leaf, template.PublicKey, by.PrivateKey)
	if err != nil {
		t.Fatalf("sign %s: %v", template.Subject, err)
	}
	return pki.Pair{Cert: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), Key: issued.Key}
}

// Renewed returns a self-signed CA with the same key and an edited certificate.
func Renewed(t testing.TB, ca pki.Pair, edit func(*x509.Certificate)) pki.Pair {
	t.Helper()
	old, err := tls.X509KeyPair(ca.Cert, ca.Key)
	if err != nil {
		t.Fatalf("read the CA: %v", err)
	}
	edit(old.Leaf)
	der, err := x509.CreateCertificate(rand.Reader, old.Leaf, old.Leaf, old.Leaf.PublicKey, old.PrivateKey)
	if err != nil {
		t.Fatalf("renew the CA: %v", err)
	}
	return pki.Pair{Cert: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), Key: ca.Key}
}

// Package pkitest creates certificates for tests, and detects private keys in text that must not contain any.
package pkitest

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/pki"
)

const caLifetime = 10 * 365 * 24 * time.Hour

// CA returns a new certificate authority that is valid for ten years.
func CA(t testing.TB, name string, now time.Time) pki.Pair {
	t.Helper()
	ca, err := pki.NewCA(name, now, caLifetime)
	if err != nil {
		t.Fatalf("make the CA %s: %v", name, err)
	}
	return ca
}

// Issue issues the requested certificate.
func Issue(t testing.TB, ca pki.Pair, r pki.Request, now time.Time) pki.Pair {
	t.Helper()
	pair, err := pki.Issue(ca, r, now)
	if err != nil {
		t.Fatalf("issue %+v: %v", r, err)
	}
	return pair
}

// Leaf returns a server and client certificate for the names, valid for a day.
func Leaf(t testing.TB, ca pki.Pair, now time.Time, names ...string) pki.Pair {
	t.Helper()
	return Issue(t, ca, pki.Request{
		CommonName: "test", DNSNames: names, Server: len(names) > 0, Client: true, Lifetime: 24 * time.Hour,
	}, now)
}

// Certificate is the certificate of the pair.
func Certificate(t testing.TB, p pki.Pair) *x509.Certificate {
	t.Helper()
	cert, err := pki.ParsePair(p)
	if err != nil {
		t.Fatalf("parse a pair: %v", err)
	}
	return cert
}

// Bundle returns the trust bundle of the CAs.
func Bundle(t testing.TB, cas ...pki.Pair) pki.Bundle {
	t.Helper()
	var bundle pki.Bundle
	for _, ca := range cas {
		bundle = bundle.With(pki.NewBundle(Certificate(t, ca)))
	}
	return bundle
}

// Leak describes how the text reveals the private key, a PEM-encoded ECDSA key in PKCS #8; empty if it does not. It
// recognizes the key as text, as bytes in every fmt notation, and as JSON.
func Leak(text string, keyPEM []byte) string {
	block, _ := pem.Decode(keyPEM)
	if block == nil {
		return "unknown: what was looked for is no PEM block"
	}
	parsed, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	key, ok := parsed.(*ecdsa.PrivateKey)
	if err != nil || !ok {
		return "unknown: what was looked for is no ECDSA key of PKCS #8"
	}
	secret, err := key.Bytes()
	if err != nil {
		return "unknown: " + err.Error()
	}
	notations := map[string]string{
		"JSON":           base64.StdEncoding.EncodeToString(keyPEM),
		"decimal scalar": new(big.Int).SetBytes(secret).String(),
	}
	// The lines of the PEM that hold the secret number: the others hold the public key, which certificates hold as well.
	const bytesInLine = 48
	first := bytes.Index(block.Bytes, secret)
	for i := first / bytesInLine; i <= (first+len(secret)-1)/bytesInLine; i++ {
		line := block.Bytes[i*bytesInLine : min((i+1)*bytesInLine, len(block.Bytes))]
		notations[fmt.Sprintf("line %d of the PEM", i+1)] = base64.StdEncoding.EncodeToString(line)
	}
	for what, content := range map[string][]byte{"PEM": keyPEM, "DER": block.Bytes, "scalar": secret} {
		notations[what+" in decimals"] = strings.Trim(fmt.Sprintf("%d", content), "[]")
		notations[what+" in Go notation"] = strings.Trim(strings.TrimPrefix(fmt.Sprintf("%#v", content), "[]byte"), "{}")
		notations[what+" in hexadecimal"] = hex.EncodeToString(content)
		notations[what+" in upper-case hexadecimal"] = strings.ToUpper(hex.EncodeToString(content))
	}
	for notation, form := range notations {
		if strings.Contains(text, form) {
			return notation
		}
	}
	return ""
}

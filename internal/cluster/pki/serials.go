package pki

import (
	"crypto/x509"
	"encoding/asn1"
	"math/big"
)

var authorityKeyIdentifier = asn1.ObjectIdentifier{2, 5, 29, 35}

// Serials returns the serial numbers of the CAs.
func (b Bundle) Serials() []string {
	var list []string
	for _, c := range b.certs {
		list = append(list, c.SerialNumber.String())
	}
	return list
}

// NamedSerials returns the serial numbers by which the certificates of a PEM chain name their issuers. Most name none.
// OpenSSL accepts no other certificate of that issuer (X509_check_akid), but Go ignores the number.
func NamedSerials(chainPEM []byte) []string {
	chain, err := parseChain(chainPEM)
	if err != nil {
		return nil // no one accepts it
	}
	var list []string
	for _, c := range chain {
		if serial := readIssuerSerial(c); serial != nil {
			list = append(list, serial.String())
		}
	}
	return list
}

// readIssuerSerial returns the authorityCertSerialNumber (RFC 5280, 4.2.1.1); nil if there is none.
func readIssuerSerial(c *x509.Certificate) *big.Int {
	for _, e := range c.Extensions {
		if !e.Id.Equal(authorityKeyIdentifier) {
			continue
		}
		var id struct {
			Key    []byte        `asn1:"optional,tag:0"`
			Issuer asn1.RawValue `asn1:"optional,tag:1"`
			Serial *big.Int      `asn1:"optional,tag:2"`
		}
		if _, err := asn1.Unmarshal(e.Value, &id); err == nil {
			return id.Serial
		}
	}
	return nil
}

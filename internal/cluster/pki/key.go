package pki

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"errors"
	"fmt"
)

const (
	ecKeyType  = "EC PRIVATE KEY"
	rsaKeyType = "RSA PRIVATE KEY"
	rsaBits    = 2048
)

// KeyKind is the algorithm and encoding of a private key. The zero value is ECDSA P-256 in PKCS #8.
type KeyKind struct {
	// RSA selects a 2048-bit RSA key.
	RSA bool
	// Traditional selects the algorithm-specific encoding: PKCS #1 for RSA, SEC 1 for ECDSA.
	Traditional bool
}

// KeyKindOf returns the kind of a pair's private key.
func KeyKindOf(p Pair) (KeyKind, error) {
	blocks, err := decode(p.Key)
	if err != nil {
		return KeyKind{}, err
	}
	key, err := parseKey(p.Key)
	if err != nil {
		return KeyKind{}, err
	}
	_, isRSA := key.(*rsa.PrivateKey)
	return KeyKind{RSA: isRSA, Traditional: blocks[len(blocks)-1].Type != privateKeyType}, nil
}

// generate makes a key.
func (k KeyKind) generate() (crypto.Signer, error) {
	if k.RSA {
		key, err := rsa.GenerateKey(rand.Reader, rsaBits)
		if err != nil {
			return nil, fmt.Errorf("generate a key: %w", err)
		}
		return key, nil
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generate a key: %w", err)
	}
	return key, nil
}

// encode writes a key in PEM.
func (k KeyKind) encode(key crypto.Signer) ([]byte, error) {
	blockType, der, err := privateKeyType, []byte(nil), error(nil)
	switch own := key.(type) {
	case *rsa.PrivateKey:
		if k.Traditional {
			return encode(rsaKeyType, x509.MarshalPKCS1PrivateKey(own)), nil
		}
		der, err = x509.MarshalPKCS8PrivateKey(own)
	case *ecdsa.PrivateKey:
		if k.Traditional {
			blockType = ecKeyType
			der, err = x509.MarshalECPrivateKey(own)
		} else {
			der, err = x509.MarshalPKCS8PrivateKey(own)
		}
	default:
		err = errors.New("neither RSA nor ECDSA")
	}
	if err != nil {
		return nil, fmt.Errorf("encode a key: %w", err)
	}
	return encode(blockType, der), nil
}

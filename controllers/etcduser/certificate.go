package etcduser

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/rights"
)

// errUnsigned says that cert-manager has to sign a certificate first.
var errUnsigned = errors.New("the certificate has not been requested from cert-manager yet")

// request is the certificate that the user wants. It does not outlive what the cluster's owner has chosen.
func request(u *v1alpha1.EtcdUser, c *v1alpha1.EtcdCluster) pki.Request {
	r := pki.Request{CommonName: rights.Name(u), Client: true, Lifetime: resources.CertificateLifetime(c)}
	algorithm := resources.KeyAlgorithm(c)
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
	if resources.HasSource(c) {
		r.Lifetime = max(r.Lifetime, time.Hour) // cert-manager issues no shorter ones
	}
	return r
}

// pair is the certificate to have in all Secrets: the one that is there if it will do, else a new one. If there is a
// problem with a new one, it is the one that is there if members accept it, or empty.
func (o observation) pair(u *v1alpha1.EtcdUser) (pair pki.Pair, problem string, err error) {
	want, has := request(u, o.cluster), o.present()
	for _, p := range append(has, o.signed) {
		if o.willDo(p, want) {
			return p, "", nil
		}
	}
	switch {
	case len(o.authority.signer.Key) > 0:
		pair, err = pki.Issue(o.authority.signer, want, o.now)
		return pair, "", err
	case !resources.HasSource(o.cluster):
		problem = fmt.Sprintf("the key of the client CA of EtcdCluster %s is lost. The operator replaces the CA and then "+
			"issues the certificate", resources.ClusterOfUser(u))
	case o.unsigned == nil && len(o.signed.Cert) == 0:
		return pair, "", errUnsigned
	default:
		problem = "no new certificate was issued: " + cmp.Or(o.unsigned, errors.New("the issuer signs with a CA that the "+
			"cluster does not use yet, or changes the name or the lifetime")).Error()
	}
	for _, p := range has {
		if o.authority.bundle.Verify(p.Cert, x509.ExtKeyUsageClientAuth, o.now) == nil {
			return p, problem, nil
		}
	}
	return pair, problem, nil
}

// hasCertificate reports whether the Secrets hold a certificate that needs no renewal.
func (o observation) hasCertificate(u *v1alpha1.EtcdUser) bool {
	want := request(u, o.cluster)
	return o.authority != nil && slices.ContainsFunc(o.present(), func(p pki.Pair) bool { return o.willDo(p, want) })
}

func (o observation) willDo(p pki.Pair, want pki.Request) bool {
	c, err := pki.ParsePair(p)
	if err != nil || o.authority.signedBy.IssuerOf(p.Cert) == nil {
		return false
	}
	kind, err := pki.KeyKindOf(p)
	return err == nil && kind == want.Key && pki.Differs(c, want) == "" && !pki.Outlives(c, want) &&
		o.now.Before(pki.RenewAt(c)) && !o.now.Before(c.NotBefore)
}

// present are the certificates in the user's Secrets with their keys, which may be in different Secrets.
func (o observation) present() []pki.Pair {
	var certificates, keys [][]byte
	add := func(to *[][]byte, value []byte) {
		if !slices.ContainsFunc(*to, func(known []byte) bool { return bytes.Equal(known, value) }) {
			*to = append(*to, value)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(o.secrets)) {
		for _, key := range slices.Sorted(maps.Keys(o.secrets[name].Data)) {
			value := o.secrets[name].Data[key]
			if bytes.Contains(value, []byte("PRIVATE KEY-----")) {
				add(&keys, value)
			} else if c, err := pki.ParseCertificate(value); err == nil && !c.IsCA {
				add(&certificates, value)
			}
		}
	}
	var pairs []pki.Pair
	for _, certificate := range certificates {
		for _, key := range keys {
			if p := (pki.Pair{Cert: certificate, Key: key}); belongTogether(p) {
				pairs = append(pairs, p)
			}
		}
	}
	return pairs
}

func belongTogether(p pki.Pair) bool {
	_, err := pki.ParsePair(p)
	return err == nil
}

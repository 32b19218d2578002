package pki_test

import (
	"crypto/x509"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
)

func until(d time.Duration) func(*x509.Certificate) {
	return func(c *x509.Certificate) { c.NotAfter = now.Add(d) }
}

func TestChain_FirstToExpire(t *testing.T) {
	root := foreignCA(t, "root", nil, until(10*year))
	company := foreignCA(t, "company", root, until(90*24*hour))
	leaf := func(by *parent, lives time.Duration) *x509.Certificate {
		return foreign(t, by, ecdsaKey(t), func(c *x509.Certificate) { until(lives)(c) })
	}
	// The CA was signed by two roots, as happens when the first one is about to expire.
	old := foreignCA(t, "old root", nil, until(hour))
	crossed := foreign(t, old, company.key, func(c *x509.Certificate) {
		c.Subject, c.IsCA, c.KeyUsage = company.cert.Subject, true, x509.KeyUsageCertSign
		until(2 * hour)(c)
	})
	long, short := leaf(company, year), leaf(company, 24*hour)
	for name, test := range map[string]struct {
		trusted *parent
		chain   []*x509.Certificate
		want    *x509.Certificate
	}{
		"an intermediate":                         {root, []*x509.Certificate{long, company.cert}, company.cert},
		"the certificate itself":                  {root, []*x509.Certificate{short, company.cert}, short},
		"the CA":                                  {old, []*x509.Certificate{short, crossed}, old.cert},
		"an intermediate that is trusted":         {company, []*x509.Certificate{long}, company.cert},
		"not one on a chain to an untrusted root": {root, []*x509.Certificate{long, crossed, company.cert}, company.cert},
		"not one outside the chain":               {root, []*x509.Certificate{short, old.cert, company.cert}, short},
		"none where none is trusted":              {foreignCA(t, "root", nil), []*x509.Certificate{long, company.cert}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			bundle := pki.NewBundle(test.trusted.cert)
			path := bundle.Chain(chain(test.chain...))
			if test.want == nil {
				if path != nil {
					t.Errorf("there is a chain of %d certificates", len(path))
				}
				return
			}
			if len(path) < 2 || !path[0].Equal(test.chain[0]) || !path[len(path)-1].Equal(test.trusted.cert) {
				t.Fatalf("the chain of %d certificates does not lead from the certificate to the CA", len(path))
			}
			first := pki.FirstToEnd(path)
			if !first.Equal(test.want) {
				t.Errorf("%s expires first, want %s", first.Subject, test.want.Subject)
			}
			for at, fault := range map[time.Time]string{first.NotAfter: "", first.NotAfter.Add(time.Second): "expired at"} {
				wantError(t, bundle.Verify(chain(test.chain...), x509.ExtKeyUsageAny, at), fault)
			}
		})
	}
}

// Two issuers of a company have CAs below one root. Trusting the root admits the clients of both.
func TestHandshake_SiblingCAsBelowRoot(t *testing.T) {
	root := foreignCA(t, "root", nil)
	ours, sibling := foreignCA(t, "ours", root), foreignCA(t, "sibling", root)
	of := func(ca *parent) pki.Pair {
		leaf := pkitest.Issue(t, ca.pair(t), peer(), now)
		return pki.Pair{Cert: slices.Concat(leaf.Cert, chain(ca.cert)), Key: leaf.Key}
	}
	for name, test := range map[string]struct {
		trusted, client *parent
		refused         string
	}{
		"the root lets in ours":                  {root, ours, ""},
		"the root lets in the sibling's":         {root, sibling, ""},
		"the intermediate lets in ours":          {ours, ours, ""},
		"the intermediate refuses the sibling's": {ours, sibling, "unknown authority"},
	} {
		t.Run(name, func(t *testing.T) {
			trusted := pki.NewBundle(test.trusted.cert)
			ofServer, ofClient := handshake(t, serverOf(t, trusted, of(ours), now), clientOf(t, trusted, of(test.client), now))
			wantError(t, ofServer, test.refused)
			if (ofClient == nil) != (test.refused == "") {
				t.Errorf("the client gets the error %v", ofClient)
			}
		})
	}
}

package certs

import (
	"crypto/x509"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestTrustedIdentities_OnlyEquivalentUnexpiredCA(t *testing.T) {
	old := pkitest.Root(t, "ca", spectest.Now, time.Hour)
	cm := Trust(spectest.Cluster(), pkitest.Bundle(t, pkitest.CA(t, "peers", spectest.Now)), pkitest.Bundle(t, old), false)
	renewed := pkitest.Renewed(t, old, func(c *x509.Certificate) { c.NotAfter = c.NotAfter.Add(time.Hour) })
	for name, tc := range map[string]struct {
		ca    pki.Pair
		after time.Duration
		want  bool
	}{
		"a later expiry":              {ca: renewed, want: true},
		"the trusted one has expired": {ca: renewed, after: time.Hour},
		"another key":                 {ca: pkitest.Root(t, "ca", spectest.Now, time.Hour)},
		"another subject":             {ca: pkitest.Renewed(t, old, func(c *x509.Certificate) { c.RawSubject, c.Subject.CommonName = nil, "other" })},
		"new name constraints":        {ca: pkitest.Renewed(t, old, func(c *x509.Certificate) { c.PermittedDNSDomains = []string{"svc"} })},
	} {
		tls := state.TLS{Trusts: map[string]state.CABundleConfigMap{cm.Name: {Identities: TrustedIdentities("demo", cm, spectest.Now.Add(tc.after))}}}
		if got := tls.PodTrusts(state.Pod{Trust: cm.Name}, state.ClientSide, CAOf(pkitest.Bundle(t, tc.ca))); got != tc.want {
			t.Errorf("%s: trusted is %t, want %t", name, got, tc.want)
		}
	}
}

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/framework"
)

const (
	// companyIssuer has the root, which signs the CAs of the other issuers.
	companyIssuer = "company"
	// outsider has a certificate from a different issuer than the cluster's.
	outsider = "outsider"
)

// The issuers' CAs expire in two hours, but the certificates are requested for a year.
func TestCertManager_CertificatesExpireBeforeIntermediateCA(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.installCertManager()
	w.issuer(companyIssuer)
	for _, name := range []string{peerIssuer, clientIssuer, "sibling"} {
		w.intermediateIssuer(name, 2*time.Hour)
	}
	c := w.create("demo", spec(1, withTLS(mode(v1alpha1.TLSCertManager), clientGrace(0), func(s *v1alpha1.TLSSpec) {
		s.CertManager = &v1alpha1.CertManagerTLS{
			PeerIssuer:   v1alpha1.IssuerReference{Name: peerIssuer},
			ClientIssuer: v1alpha1.IssuerReference{Name: clientIssuer},
		}
	})))
	c.certificatesValid()
	processes := c.processes()
	for _, name := range state.CertificateNames() {
		c.endsInTime(name)
	}
	c.certificatesValid()
	c.sameProcesses(processes)
	if end := c.get().Status.TLS.CertificatesExpire; end == nil || time.Until(end.Time) > 2*time.Hour {
		t.Errorf("the status reports %v as the earliest certificate expiry, want it within two hours", end)
	}

	// As the manual says, every issuer below the root grants access to the cluster.
	w.certManager("Certificate", outsider, map[string]any{
		"commonName": outsider, "secretName": outsider, "usages": []any{"client auth"},
		"issuerRef": issuerReference("sibling"),
	})
	var id framework.Identity
	c.eventually("waiting until the outsider has a certificate", settle, func(ctx context.Context) string {
		var err error
		id, err = c.IdentityIn(ctx, c.secretKey(outsider))
		return errorText(err)
	})
	address, host := c.address("demo-0", metadata.ClientPort)
	if err := id.Use(t.Context(), address, host, "/who/outsider"); err != nil {
		t.Errorf("a client of another issuer below the root: %v", err)
	}
}

// intermediateIssuer creates an Issuer whose CA is signed by the company's root.
func (w *world) intermediateIssuer(name string, lives time.Duration) {
	w.t.Helper()
	w.certManager("Certificate", name, map[string]any{
		"isCA": true, "commonName": name, "secretName": name, "duration": lives.String(),
		"issuerRef": issuerReference(companyIssuer),
	})
	w.certManager("Issuer", name, map[string]any{"ca": map[string]any{"secretName": name}})
}

// endsInTime waits until the published certificate expires before its issuing CA. That CA follows it in the chain, and
// members trust the root.
func (c *cluster) endsInTime(name state.CertificateName) {
	c.t.Helper()
	root, err := pki.ParseBundle(c.secret(companyIssuer).Data[corev1.TLSCertKey])
	c.must(err)
	c.eventually(fmt.Sprintf("waiting until the %s certificate expires before its CA", name), settle,
		func(ctx context.Context) string {
			s := &corev1.Secret{}
			if err := c.Client.Get(ctx, c.secretKey(certs.CertificateSecretName(c.key.Name, name)), s); err != nil {
				return err.Error()
			}
			bundle, err := pki.ParseBundle(s.Data["ca.crt"])
			if err != nil || bundle.Hash() != root.Hash() {
				return fmt.Sprintf("ca.crt is not the root alone (%v)", err)
			}
			way := bundle.Chain(s.Data[corev1.TLSCertKey])
			if len(way) != 3 || !pki.FirstToEnd(way).Equal(way[0]) {
				return fmt.Sprintf("another of the %d certificates in the chain expires first", len(way))
			}
			return ""
		})
}

package settings

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// These checks name the ways in which the cluster differs from a new one with the same manifest.

// CheckVersionDiffersFromDefault notes that removing spec.version starts no upgrade or downgrade.
func CheckVersionDiffersFromDefault(c *state.Cluster, report planner.Reporter) {
	if c.Object.Spec.Version == nil && c.Version() != c.DefaultVersion {
		report(reasons.Note(v1alpha1.ReasonAsSpecified, fmt.Sprintf("without spec.version, etcd stays on %s, although a "+
			"new cluster would get %s", c.Version(), c.DefaultVersion)).Suggest(reasons.SetVersion.With(c.DefaultVersion)))
	}
}

// CheckPendingCertificateLifetimes notes the lifetimes that apply only to the next CA or certificate.
func CheckPendingCertificateLifetimes(c *state.Cluster, report planner.Reporter) {
	if c.TLS == nil || !c.TLS.Managed {
		return
	}
	note := func(field, when string, at time.Time, do reasons.Action) {
		report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"spec.tls."+field+" applies from the next "+when+", at "+at.UTC().Format(time.RFC3339)).Suggest(do))
	}
	a := c.TLS.CA(state.ClientSide)
	if !a.Recorded || a.Next != nil || a.Previous != nil {
		return
	}
	if ca := a.Signer; !pki.HasLifetime(ca.NotBefore, ca.NotAfter, certs.CALifetime(c.Object)) {
		note("caLifetime", "rotation", ca.RenewAt, reasons.RotateNow)
	}
	cert := c.TLS.Certificates[state.ClientCertificate]
	if cert.Exists && cert.NotAfter.Before(a.Signer.NotAfter) &&
		!pki.HasLifetime(cert.NotBefore, cert.NotAfter, cert.Wanted.Lifetime) {
		note("certificateLifetime", "renewal", cert.RenewAt, reasons.RenewNow.With(c.Object.Name, c.Object.Namespace))
	}
}

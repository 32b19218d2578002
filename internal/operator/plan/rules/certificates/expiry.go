package certificates

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// expiryNotice is how long before a certificate expires the status asks for action, at the earliest.
const expiryNotice = 30 * 24 * time.Hour

// WatchExpiry reports certificates that the operator cannot renew: their source has no newer one, or the cluster
// is paused.
func WatchExpiry(w *planner.Planner) {
	c := w.Cluster
	if c.TLS == nil || w.WaitsFor(v1alpha1.ReasonDeleting) {
		return
	}
	for _, name := range state.CertificateNames() {
		cert := c.TLS.Certificates[name]
		source := cert.External
		stale := source != nil && (source.Problem != "" || source.Fingerprint == cert.Fingerprint)
		if cert.Exists && (stale || ptr.Deref(c.Object.Spec.Paused, false)) {
			reportExpiry(w, cert, c.TLS.CA(name.Side()).Signer, renewalAdvice(c, name, cert))
		}
	}
}

// reportExpiry warns once a certificate, or a CA in its chain, has used five sixths of its lifetime. In
// the last 30 days that requires action.
func reportExpiry(w *planner.Planner, cert state.Certificate, signer state.CA, do reasons.Action) {
	now, remindAt, end := w.Cluster.Now, halfwayToExpiry(cert.RenewAt, cert.NotAfter), cert.NotAfter
	due := halfwayToExpiry(signer.RenewAt, signer.NotAfter)
	if signer.ID != "" && now.Before(remindAt) && due.Before(remindAt) {
		remindAt, end = due, signer.NotAfter
	}
	switch actAt := end.Add(-expiryNotice); {
	case now.Before(remindAt):
		w.WakeAfter(remindAt.Sub(now))
	case now.Before(actAt):
		w.WakeAfter(actAt.Sub(now))
		w.Report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"the certificate in Secret "+cert.Secret+", or a CA in its chain, expires at "+end.UTC().Format(time.RFC3339)).
			About(cert.Secret).Suggest(do))
	case now.Before(end):
		w.WakeAfter(end.Sub(now))
		p := reasons.CertificateExpiring.About(cert.Secret).Do(do)
		p.Deadline = end
		w.Report(p)
	default:
		p := reasons.CertificateExpired.About(cert.Secret).Do(do)
		p.Since = end
		w.Report(p)
	}
}

// renewalAdvice says how to get a certificate renewed.
func renewalAdvice(c *state.Cluster, name state.CertificateName, cert state.Certificate) reasons.Action {
	switch {
	case ptr.Deref(c.Object.Spec.Paused, false):
		return remedy.MostPromisingAction(c)
	case cert.External.NotIssued != "":
		return reasons.FixRenewal.With(cert.External.NotIssued)
	case metadata.TLSMode(c.Object) == v1alpha1.TLSCertManager:
		return reasons.CheckCertManager.With(c.Object.Name, name)
	default:
		return reasons.ReplaceCertificate.With(cert.External.Secret)
	}
}

package certificates

import (
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// If the operator does not issue the certificates, they are copied from Secrets that cert-manager or the user owns.

// externalCA returns the CA that all external Secrets of the side (peers or clients) share. It returns a problem if one
// is unusable or their CAs differ.
func externalCA(c *state.Cluster, side state.Side) (state.CA, string) {
	var ca state.CA
	for _, name := range state.CertificateNames() {
		if source := c.TLS.Certificates[name].External; source != nil && name.Side() == side {
			if ca = source.CA; source.Problem != "" {
				return ca, source.Problem
			}
		}
	}
	if name := secretWithOtherCA(c.TLS, side); name != "" {
		return ca, "Secret " + name + " has a different ca.crt than the other Secrets"
	}
	return ca, ""
}

// secretWithOtherCA names an external Secret whose CA differs from the CA in the first usable Secret of the side (peers
// or clients); empty if all agree.
func secretWithOtherCA(t *state.TLS, side state.Side) string {
	first := ""
	for _, name := range state.CertificateNames() {
		source := t.Certificates[name].External
		switch {
		case name.Side() != side || source == nil || source.Problem != "":
		case first == "":
			first = source.CA.ID
		case first != source.CA.ID:
			return source.Secret
		}
	}
	return ""
}

// canIssueAllCertificates reports whether all certificates of the side (peers or clients) can be renewed without a CA
// rotation.
func canIssueAllCertificates(c *state.Cluster, side state.Side) bool {
	return !slices.ContainsFunc(state.CertificateNames(), func(name state.CertificateName) bool {
		return name.Side() == side && !c.CanIssue(name)
	})
}

// reportMixedCAs reports external Secrets that have different CAs for the side (peers or clients). If the CA was only
// renewed with the same key, that is a note and blocks nothing.
func reportMixedCAs(w *planner.Planner, side state.Side) {
	c := w.Cluster
	name, a := secretWithOtherCA(c.TLS, side), c.TLS.CA(side)
	mixed := reasons.Wait(v1alpha1.ReasonCertificateProblem,
		"Secret "+name+" has a different ca.crt than the other Secrets")
	switch {
	case name == "":
	case canIssueAllCertificates(c, side):
		w.Report(reasons.Note(v1alpha1.ReasonAsSpecified, "members will load the renewed CA certificate once all Secrets "+
			"have it. Theirs expires at "+a.Signer.NotAfter.UTC().Format(time.RFC3339)).Suggest(reissueAdvice(c, side)))
	case metadata.TLSMode(c.Object) == v1alpha1.TLSCertManager: // it reissues them in the end
		w.Report(mixed.Suggest(reissueAdvice(c, side)))
	default:
		w.Report(mixed.Do(reissueAdvice(c, side)))
	}
}

// reissueAdvice names the Secrets that still have the old CA. By itself, cert-manager reissues them only when they are
// due (cert-manager#2478).
func reissueAdvice(c *state.Cluster, side state.Side) reasons.Action {
	a, do := c.TLS.CA(side), reasons.UpdateSources
	if metadata.TLSMode(c.Object) == v1alpha1.TLSCertManager {
		do = reasons.ReissueCertificates
	}
	var former []string
	for _, name := range state.CertificateNames() {
		if s := c.TLS.Certificates[name].External; s != nil && s.Problem == "" && s.CA.ID == a.Signer.ID {
			former = append(former, s.Secret)
		}
	}
	if len(former) == 0 {
		return reasons.NoAction
	}
	return do.With(strings.Join(slices.Compact(former), ", "))
}

// isCertificateUnrecoverable reports whether the certificate is missing or unusable, and can be neither restored from
// memory nor issued again.
func isCertificateUnrecoverable(c *state.Cluster, name state.CertificateName, cert state.Certificate) bool {
	reported := cert.External != nil && cert.External.Problem != "" // that problem is reported instead
	return !cert.Accepted() && !cert.Remembered && !c.CanIssue(name) && !reported
}

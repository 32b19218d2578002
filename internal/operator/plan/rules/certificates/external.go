package certificates

import (
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// If the operator does not issue the certificates, they are copied from Secrets that cert-manager or the user owns.

// externalCA is the CA that all external Secrets of the side share. It returns a problem if one is unusable or their
// CAs differ.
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

// secretWithOtherCA names an external certificate of the side that comes from another CA than one before it.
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

// reissueAdvice says how to make cert-manager reissue the certificates that are still from the old CA. By itself it
// does so only when they are due (cert-manager#2478).
func reissueAdvice(c *state.Cluster, a state.CAState) reasons.Action {
	if metadata.TLSMode(c.Object) != v1alpha1.TLSCertManager {
		return reasons.NoAction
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
	return reasons.ReissueCertificates.With(strings.Join(former, ", "))
}

// lostForGood reports whether there is no accepted certificate, and no way to get one back.
func lostForGood(c *state.Cluster, name state.CertificateName, cert state.Certificate) bool {
	reported := cert.External != nil && cert.External.Problem != "" // that problem is reported instead
	return !cert.Accepted() && !cert.Remembered && !c.CanIssue(name) && !reported
}

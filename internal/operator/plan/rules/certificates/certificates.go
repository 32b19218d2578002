// Package certificates issues and renews certificates, and rotates the CAs. There are two sides, peers and clients,
// each with its own CA.
package certificates

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// Reconcile reconciles the CAs, the certificates that they sign, and the members' CA bundle. While the operator's clock
// differs from the API server's, it issues nothing and rotates no CA, because the members could reject the result.
func Reconcile(w *planner.Planner) {
	if w.Cluster.TLS == nil {
		return
	}
	if metadata.TLSMode(w.Cluster.Object) == v1alpha1.TLSCertManager {
		w.Ensure(steps.RequestCertificates{})
	}
	rotateCA(w, state.PeerSide)
	rotateCA(w, state.ClientSide)
	asked := renewalRequestTime(w)
	for _, name := range state.CertificateNames() {
		reconcileCertificate(w, name, asked)
	}
	publishCABundle(w)
	refreshCertificatesInPods(w)
}

// renewalRequestTime is the time in the renewal annotation: certificates issued before it are renewed. It is zero if no
// renewal was requested, or it cannot be done now.
func renewalRequestTime(w *planner.Planner) time.Time {
	c := w.Cluster
	asked := c.Object.Annotations[v1alpha1.AnnotationRenewCertificates]
	if asked == "" {
		return time.Time{}
	}
	at, err := time.Parse(time.RFC3339, asked)
	switch {
	case err != nil:
		w.Report(reasons.Wait(v1alpha1.ReasonInvalidSpec, fmt.Sprintf("the annotation %s is invalid: %q is not a timestamp",
			v1alpha1.AnnotationRenewCertificates, asked)).
			Suggest(reasons.CorrectTimestamp.With(c.Now.UTC().Format(time.RFC3339))))
	case !c.TLS.Managed:
		w.Report(reasons.Note(v1alpha1.ReasonAsSpecified, "the annotation "+v1alpha1.AnnotationRenewCertificates+
			" has no effect because the operator does not issue the certificates: remove it, and renew them at their issuer"))
	case c.Now.Before(at):
		w.Report(reasons.Note(v1alpha1.ReasonAsSpecified,
			"certificate renewal is scheduled for "+at.UTC().Format(time.RFC3339)))
		w.WakeAfter(at.Sub(c.Now))
	default:
		return at
	}
	return time.Time{}
}

// reconcileCertificate issues a certificate that is missing, damaged, about to expire, outdated, or older than a
// requested renewal, and publishes the peer or client CA bundle in the same Secret.
func reconcileCertificate(w *planner.Planner, name state.CertificateName, asked time.Time) {
	c := w.Cluster
	t := c.TLS
	cert, a := t.Certificates[name], t.CA(name.Side())
	if !a.Recorded || noPodTrustsCA(c, name.Side()) {
		return
	}
	why := whyCertificateNeedsRenewal(w, name, cert, a, asked)
	needed := name == state.PeerCertificate || name == state.ServerCertificate
	if needed && isCertificateUnrecoverable(c, name, cert) {
		w.Report(reasons.Wait(v1alpha1.ReasonCertificateProblem,
			"the certificate in Secret "+cert.Secret+" cannot be reissued, and members need it to start").
			Do(reasons.RestoreCASecret.With(lostCAAdvice(c))))
	}
	switch {
	case why != "":
		w.Ensure(steps.PublishCertificate{Name: name, Renew: true, Why: why})
	case cert.Exists && cert.Bundle != a.Bundle:
		w.Ensure(steps.PublishCertificate{Name: name, Why: "the CA bundle has changed"})
	}
	if cert.Exists && cert.External == nil && c.Now.Before(cert.RenewAt) {
		w.WakeAfter(cert.RenewAt.Sub(c.Now))
	}
}

// whyCertificateNeedsRenewal says why a certificate must be issued or copied again; empty if it need not or cannot be.
func whyCertificateNeedsRenewal(
	w *planner.Planner, name state.CertificateName, cert state.Certificate, a state.CAState, asked time.Time,
) string {
	if cert.External != nil {
		return whyCopyExternalCertificate(w, name, cert)
	}
	why := ""
	switch {
	case w.Cluster.ClockSkew != 0:
	case cert.Problem != "":
		why = "its Secret " + cert.Problem
	case !cert.Exists:
		why = "there was none"
	case cert.Issuer != a.Signer.ID:
		why = "it was issued by a different CA"
	case !w.Cluster.Now.Before(cert.RenewAt):
		why = "two thirds of its lifetime have passed"
	case cert.Issued.Add(time.Second).Before(asked): // what was issued since is not renewed again
		why = "renewal was requested"
	case w.Cluster.Now.Before(cert.NotBefore) && !w.Cluster.Now.Before(a.Signer.NotBefore) &&
		!clockMayBeFarBehind(w.Cluster, cert):
		why = "it is not valid yet: the clock was ahead when it was issued"
	case cert.Differs != "":
		why = cert.Differs
	}
	switch {
	case w.Cluster.CanIssue(name):
		return why
	case !cert.Accepted() && cert.Remembered:
		return "it was lost along with the key of its CA"
	default:
		return "" // a rotation is under way; what is published is used until its end
	}
}

// clockMayBeFarBehind reports whether the operator's clock may be so far behind that a certificate issued now would
// already have expired for the members, which are ready with cert. ClockSkew does not show that if the operator shares
// the API server's clock.
func clockMayBeFarBehind(c *state.Cluster, cert state.Certificate) bool {
	isReady := func(p state.Pod) bool { return p.Ready }
	return !c.Now.Add(cert.Wanted.Lifetime).After(cert.RenewAt) && slices.ContainsFunc(c.Pods(), isReady)
}

// whyCopyExternalCertificate says why a certificate should be copied again from the Secret of cert-manager or the user;
// empty if it should not. A certificate from a new CA must wait until that CA is trusted everywhere, and the peer
// certificate until no member requires a different common name.
func whyCopyExternalCertificate(w *planner.Planner, name state.CertificateName, cert state.Certificate) string {
	switch source := cert.External; {
	case source.Problem != "":
		w.Report(reasons.Wait(v1alpha1.ReasonCertificateProblem, source.Problem).Then(describePreviousCertificate(w, cert)))
	case source.Fingerprint == cert.Fingerprint, !w.Cluster.CanIssue(name):
	case name == state.PeerCertificate && mayRejectCommonName(w.Cluster, cert, source.CommonName):
	default:
		return "its source " + source.Secret + " has a new certificate"
	}
	return ""
}

func describePreviousCertificate(w *planner.Planner, cert state.Certificate) string {
	end := cert.NotAfter.UTC().Format("2006-01-02 15:04")
	switch {
	case !cert.Exists:
		return "No member can start without it"
	case !w.Cluster.Now.Before(cert.NotAfter):
		return "The previous certificate expired at " + end
	default:
		return "The previous certificate remains in use until " + end
	}
}

// publishCABundle publishes the members' CA bundle, and deletes bundles that no Pod mounts anymore. Invariant: a
// ConfigMap that a Pod names stays, or the Pod could not restart.
func publishCABundle(w *planner.Planner) {
	c := w.Cluster
	t := c.TLS
	if t.Trust == "" || noPodTrustsCA(c, state.PeerSide) || noPodTrustsCA(c, state.ClientSide) {
		return
	}
	if _, published := t.Trusts[t.Trust]; !published {
		w.Ensure(steps.PublishTrust{Name: t.Trust})
		return
	}
	if len(unreadablePods(c)) > 0 {
		return // what they mount is unknown
	}
	used := []string{t.Trust}
	for _, p := range c.Pods() {
		used = append(used, p.Trust)
	}
	var unused []string
	for _, name := range slices.AppendSeq(slices.Collect(maps.Keys(t.Trusts)), maps.Keys(t.Damaged)) {
		if !slices.Contains(used, name) {
			unused = append(unused, name)
		}
	}
	slices.Sort(unused)
	if len(unused) > 0 {
		w.Ensure(steps.PruneTrust{Names: unused})
	}
}

// servedPoll is how often to check which certificate a process serves. No event reports that.
const servedPoll = time.Second

// refreshCertificatesInPods makes the kubelets deliver renewed certificates to their Pods immediately, and waits until
// they are served.
func refreshCertificatesInPods(w *planner.Planner) {
	t := w.Cluster.TLS
	revision := t.Revision()
	if revision == "" {
		return
	}
	var waiting []string
	reached := false
	for _, m := range w.Cluster.Members {
		if m.Pod == nil || m.Pod.Terminating || m.Pod.Trust == "" {
			continue
		}
		if m.Pod.Certificates != revision {
			w.Ensure(steps.RefreshCertificates{Member: m.Name, PodUID: m.Pod.UID, Revision: revision})
		}
		if m.Pod.Ready && !t.ServesCurrentCertificates(m) && !metadata.PlainURL(m.Pod.PeerURL) {
			reached = reached || m.Probe.Answered
			if t.ServesOutdatedCertificate(m) {
				waiting = append(waiting, m.Name)
			}
		}
	}
	if len(waiting) > 0 {
		w.Report(reasons.Note(v1alpha1.ReasonCertificateRenewing,
			"members are loading renewed certificates: "+state.Abbreviate(waiting)))
	}
	if reached { // for an unreachable member, the new connection triggers a reconcile
		w.WakeAfter(servedPoll)
	}
}

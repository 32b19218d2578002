package certificates

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/steps"
)

// rotateCA creates the CA of a side (peers or clients), and rotates it in three phases, each of which waits for all
// members and clients: they also trust the new CA; the new CA signs; they stop trusting the old CA. Invariant: no party
// ever presents a certificate from a CA that another does not trust.
func rotateCA(w *planner.Planner, side state.Side) {
	c := w.Cluster
	a := c.TLS.CA(side)
	why, urgent := whyCARotationIsDue(c, side, a)
	reportMixedCAs(w, side)
	switch {
	case !a.Recorded || noPodTrustsCA(c, side):
		createOrRebuildCA(w, side, a)
	case c.ClockSkew != 0:
	case a.Next != nil:
		switchToNextCAOnceTrusted(w, side, a)
	case a.Previous != nil && !urgent:
		dropPreviousCA(w, side, a)
	case why != "" && !c.TLS.Managed && canIssueAllCertificates(c, side):
		// Members still restart once, because the certificate that they have loaded will expire.
		w.Ensure(steps.SetAuthority{Side: side, Change: steps.RenewCA, Why: "its source was renewed with the same key"})
	case why != "":
		// The old CA stays trusted if its replacement cannot sign, or is about to expire.
		w.Ensure(steps.SetAuthority{Side: side, Change: steps.BeginRotation, Why: why})
		w.Report(reasons.Note(v1alpha1.ReasonRotatingCA, fmt.Sprintf("the %s CA is being rotated: %s", side, why)))
	case side == state.ClientSide && !a.ReloadBy.IsZero():
		reportRenewedCA(w, a)
	}
}

// reportRenewedCA asks the user to make clients reload the client CA after it was renewed with the same key. No step
// waits for the clients. As in a rotation, action is required only during the grace period, because many clients reload
// by themselves.
func reportRenewedCA(w *planner.Planner, a state.CAState) {
	c := w.Cluster
	cert, load := c.TLS.Certificates[state.ClientCertificate], clientSecretContentID(c)
	switch left := a.Since.Add(certs.ClientGrace(c.Object)).Sub(c.Now); {
	case cert.Bundle != a.Bundle, c.Object.Annotations[v1alpha1.AnnotationClientsLoaded] == load:
	case len(usersWithOutdatedSecrets(c, a)) > 0 && c.Now.Before(a.Since.Add(time.Minute)):
		w.WakeAfter(usersPoll)
	case left > 0:
		w.Signals.ClientsMustLoad, w.Signals.ClientsDeadline = load, a.ReloadBy
		w.WakeAfter(left)
	}
}

// CheckRenewedCA reports when clients lose access unless they reload a client CA that was renewed with the same key.
// The note stays after the grace period in which reportRenewedCA asks for action.
func CheckRenewedCA(c *state.Cluster, report planner.Reporter) {
	if c.TLS == nil {
		return
	}
	at, annotation := c.TLS.CA(state.ClientSide).ReloadBy, v1alpha1.AnnotationClientsLoaded
	if c.Now.Before(at) && c.Object.Annotations[annotation] != clientSecretContentID(c) {
		report(reasons.Note(v1alpha1.ReasonAsSpecified, fmt.Sprintf("the client CA was renewed, and clients that have not "+
			"reloaded it lose access at %s. The annotation %s=%s confirms that all have", at.UTC().Format(time.RFC3339),
			annotation, clientSecretContentID(c))))
	}
}

// createOrRebuildCA creates the first CA. If Pods trust a CA whose Secret was lost, or certificates from it are
// published, the Secret is rebuilt from them without the CA's private key, and a rotation follows. A second, unrelated
// CA would cut the members off from each other and from their clients.
func createOrRebuildCA(w *planner.Planner, side state.Side, a state.CAState) {
	c := w.Cluster
	t, name := c.TLS, certs.CAName(c.Object.Name, side)
	switch {
	case a.Foreign:
		w.Report(reasons.Wait(v1alpha1.ReasonOwnershipConflict, "Secret "+name+" "+a.Problem).
			Do(reasons.DeleteOrRenameSecret).Blocking(planner.Creation | planner.Revival))
		return
	case a.Terminating:
		w.Report(reasons.Wait(v1alpha1.ReasonCertificateProblem, "Secret "+name+" "+a.Problem).
			Blocking(planner.Creation | planner.Revival))
		return
	}
	if _, problem := externalCA(c, side); problem != "" && !t.Managed {
		w.Report(reasons.Wait(v1alpha1.ReasonCertificateProblem, problem))
		return
	}
	why, change := "there was none", steps.RestoreCA
	switch {
	case a.Recorded:
		why, change = "no member trusts the recorded CA", steps.SupplantCA
		w.Report(reasons.Wait(v1alpha1.ReasonCertificateProblem,
			"no member trusts the CA in Secret "+name+", which was overwritten").
			Then("The Secret is being rebuilt from the CAs that they trust").
			Blocking(planner.Membership | planner.Creation | planner.Revival))
	case a.Problem != "":
		why = "its Secret is damaged: " + a.Problem
	}
	trusting, known := 0, 0
	for _, p := range c.Pods() {
		if p.Trust != "" {
			trusting++
			if _, found := t.Trusts[p.Trust]; found {
				known++
			}
		}
	}
	for _, name := range state.CertificateNames() {
		if name.Side() == side && t.Certificates[name].Exists {
			known++
		}
	}
	switch {
	case c.ClockSkew != 0 && t.Managed:
	case known > 0:
		w.Ensure(steps.SetAuthority{Side: side, Change: change, Why: why})
	case trusting == 0 && len(unreadablePods(c)) > 0:
		// The unreadable Pods may already trust a CA. guards.Ownership waits for them.
	case trusting == 0:
		w.Ensure(steps.SetAuthority{Side: side, Change: steps.CreateCA, Why: why})
	default:
		w.Report(reasons.Wait(v1alpha1.ReasonCertificateProblem,
			"Secret "+name+" and the ConfigMaps with the CAs that members trust are lost").
			Do(reasons.RestoreCAs.With(lostCAAdvice(c))))
	}
}

// switchToNextCAOnceTrusted waits until every process, and every client, trusts the next CA; then it makes that CA the
// signer.
func switchToNextCAOnceTrusted(w *planner.Planner, side state.Side, a state.CAState) {
	if why := whyNextCACannotSign(w.Cluster, side, *a.Next); why != "" {
		// Nothing is signed by the next CA yet, so a new CA may take its place.
		w.Ensure(steps.SetAuthority{Side: side, Change: steps.BeginRotation, Why: why})
		return
	}
	why, waiting := "all members and clients trust the new CA", podsNotTrusting(w.Cluster, side, *a.Next)
	switch {
	case oldCAUnusable(w.Cluster, side, a):
		why = "the old CA has expired, or its certificates are lost"
	case len(waiting) > 0:
		w.Report(reasons.Note(v1alpha1.ReasonRotatingCA, fmt.Sprintf("the %s CA is being rotated: these Pods do not trust "+
			"the new CA yet: %s", side, state.Abbreviate(waiting))))
		return
	case side == state.ClientSide && !confirmClientsReloadedSecret(w, a):
		return
	}
	w.Propose(planner.CARotation, steps.SetAuthority{Side: side, Change: steps.SwitchCA, Why: why},
		v1alpha1.ReasonRotatingCA, why)
}

// dropPreviousCA stops trusting the old CA once no certificate from it is presented, and the new CA is trusted
// everywhere. The new CA is normally trusted by then, unless the old CA expired during the rotation.
func dropPreviousCA(w *planner.Planner, side state.Side, a state.CAState) {
	c := w.Cluster
	waiting := secretsIssuedByOtherCA(c, side, a)
	for _, m := range c.Members {
		if m.Pod != nil && !c.TLS.ServesCurrentCertificates(m) {
			waiting = append(waiting, m.Name)
		}
	}
	distrusting := podsNotTrusting(c, side, a.Signer)
	switch {
	case len(waiting) > 0:
		w.Report(reasons.Note(v1alpha1.ReasonRotatingCA, fmt.Sprintf("the %s CA is being rotated: these still have "+
			"certificates from the old CA: %s", side, state.Abbreviate(waiting))))
	case len(distrusting) > 0:
		w.Report(reasons.Note(v1alpha1.ReasonRotatingCA, fmt.Sprintf("the %s CA is being rotated: these Pods do not "+
			"trust the new CA yet: %s", side, state.Abbreviate(distrusting))))
	case side == state.ClientSide && !confirmClientsReloadedSecret(w, a):
	case isOtherCAStillRotating(c, side):
		w.Report(reasons.Note(v1alpha1.ReasonRotatingCA,
			fmt.Sprintf("the %s CA is being rotated: members will restart once for both CAs", side)))
	default:
		w.Propose(planner.CARotation, steps.SetAuthority{Side: side, Change: steps.FinishRotation,
			Why: "the old CA is no longer in use"},
			v1alpha1.ReasonRotatingCA, "the old CA is no longer in use")
	}
}

// usersPoll is how often to check whether the Secrets of EtcdUsers are written, which takes only moments.
const usersPoll = 5 * time.Second

// confirmClientsReloadedSecret reports whether the clients have had time to reload the client Secret, or an
// administrator has confirmed that they did. A program such as kube-apiserver reads its CA file only on startup.
func confirmClientsReloadedSecret(w *planner.Planner, a state.CAState) bool {
	c := w.Cluster
	cert := c.TLS.Certificates[state.ClientCertificate]
	if isCertificateUnrecoverable(c, state.ClientCertificate, cert) {
		return true // only the next CA can issue it again
	}
	if !cert.Exists || cert.Bundle != a.Bundle {
		w.Report(reasons.Note(v1alpha1.ReasonRotatingCA,
			"the client CA is being rotated: Secret "+cert.Secret+" has not been updated yet").About(cert.Secret))
		return false
	}
	if isClientReloadPeriodOver(c, a) {
		return true
	}
	if behind := usersWithOutdatedSecrets(c, a); len(behind) > 0 {
		w.WakeAfter(usersPoll)
		w.Report(reasons.Note(v1alpha1.ReasonRotatingCA, "the client CA is being rotated: the Secrets of these EtcdUsers "+
			"have not been updated yet: "+state.Abbreviate(behind)))
		if c.Etcd.Serving { // otherwise they wait for the cluster
			w.Report(reasons.UsersHoldRotation.With(state.Abbreviate(behind)))
		}
		return false
	}
	delayed := ""
	if _, last := clientReloadPeriodStart(c, a); last != "" {
		delayed = " (counted from the late update of EtcdUser " + last + ")"
	}
	load, until := clientSecretContentID(c), clientReloadPeriodEnd(c, a)
	w.Signals.ClientsMustLoad, w.Signals.ClientsDeadline = load, until
	w.WakeAfter(until.Sub(c.Now))
	w.Report(reasons.Note(v1alpha1.ReasonRotatingCA,
		"the client CA is being rotated: clients must reload Secret "+cert.Secret).About(cert.Secret).
		Suggest(reasons.RestartClients.With(v1alpha1.AnnotationClientsLoaded, load, until.UTC().Format(time.RFC3339),
			delayed)))
	return false
}

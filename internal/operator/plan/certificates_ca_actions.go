package plan

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// rotateCA creates the CA of a side, and rotates it in three phases, each of which waits for all members and clients:
// they also trust the new CA; the new CA signs; they stop trusting the old CA. Invariant: no party ever presents a
// certificate from a CA that another does not trust.
func (w *planner) rotateCA(side state.Side) {
	a := w.c.TLS.CA(side)
	why, urgent := rotationDue(w.c, side, a)
	if name := disagreeing(w.c.TLS, side); name != "" {
		w.report(reasons.Wait(v1alpha1.ReasonCertificateProblem,
			"Secret "+name+" has a different ca.crt than the other Secrets").Suggest(reissue(w.c, a)))
	}
	switch {
	case !a.Recorded || unrelated(w.c, side):
		w.establish(side, a)
	case a.Next != nil:
		w.introduce(side, a)
	case a.Previous != nil && !urgent:
		w.dropPrevious(side, a)
	case why != "":
		// The old CA stays trusted if its replacement cannot sign, or is about to expire.
		w.ensure(steps.SetAuthority{Side: side, Change: steps.BeginRotation, Why: why})
		w.report(reasons.Note(v1alpha1.ReasonRotatingCA, fmt.Sprintf("the %s CA is being rotated: %s", side, why)))
	}
}

// establish creates the first CA. If Pods trust a CA whose Secret was lost, or certificates from it are published, it
// is rebuilt from those without its key, and a rotation follows. A second, unrelated CA would cut the members off from
// each other and from their clients.
func (w *planner) establish(side state.Side, a state.CAState) {
	t, name := w.c.TLS, certs.CAName(w.c.Object.Name, side)
	switch a.Problem {
	case certs.BelongsToOther:
		w.report(reasons.Wait(v1alpha1.ReasonOwnershipConflict, "Secret "+name+" "+a.Problem).
			Do(reasons.DeleteOrRenameSecret).Blocking(creation | revival))
		return
	case certs.BeingDeleted:
		w.report(reasons.Wait(v1alpha1.ReasonCertificateProblem, "Secret "+name+" "+a.Problem).Blocking(creation | revival))
		return
	}
	if _, problem := externalCA(w.c, side); problem != "" && !t.Managed {
		w.report(reasons.Wait(v1alpha1.ReasonCertificateProblem, problem))
		return
	}
	why, change := "it does not exist yet", steps.RestoreCA
	switch {
	case a.Recorded:
		why, change = "no member trusts the recorded CA", steps.SupplantCA
		w.report(reasons.Wait(v1alpha1.ReasonCertificateProblem,
			"no member trusts the CA in Secret "+name+", which was overwritten").
			Then("The Secret is being rebuilt from the CAs that they trust").Blocking(membership | creation | revival))
	case a.Problem != "":
		why = "its Secret is damaged: " + a.Problem
	}
	trusting, known := 0, 0
	for _, p := range w.c.Pods() {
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
	case known > 0:
		w.ensure(steps.SetAuthority{Side: side, Change: change, Why: why})
	case trusting == 0 && len(unreadablePods(w.c)) > 0:
		// They may trust one; the rule about ownership waits for them.
	case trusting == 0:
		w.ensure(steps.SetAuthority{Side: side, Change: steps.CreateCA, Why: why})
	default:
		w.report(reasons.Wait(v1alpha1.ReasonCertificateProblem,
			"Secret "+name+" and the ConfigMaps with the CAs that members trust are lost").
			Do(reasons.RestoreCAs.With(withoutTrust(w.c))))
	}
}

// introduce waits until every process, and every client, trusts the next CA; then it signs.
func (w *planner) introduce(side state.Side, a state.CAState) {
	if why := whyNextCannotSign(w.c, side, *a.Next); why != "" {
		// Nothing is signed by the next one yet, so another may take its place.
		w.ensure(steps.SetAuthority{Side: side, Change: steps.BeginRotation, Why: why})
		return
	}
	why, waiting := "all members and clients trust the new CA", distrusting(w.c, side, *a.Next)
	switch {
	case oldCAUnusable(w.c, side, a):
		why = "the old CA has expired, or its certificates are lost"
	case len(waiting) > 0:
		w.report(reasons.Note(v1alpha1.ReasonRotatingCA,
			fmt.Sprintf("the %s CA is being rotated: these Pods do not trust the new CA yet: %s", side, abbreviate(waiting))))
		return
	case side == state.ClientSide && !w.clientsLoaded(a):
		return
	}
	w.propose(caRotation, steps.SetAuthority{Side: side, Change: steps.SwitchCA, Why: why},
		v1alpha1.ReasonRotatingCA, why)
}

// dropPrevious stops trusting the old CA once no certificate from it is presented and the new CA is trusted everywhere.
// The latter already holds unless the old CA expired first.
func (w *planner) dropPrevious(side state.Side, a state.CAState) {
	waiting := issuedByOthers(w.c, side, a)
	for _, m := range w.c.Members {
		if m.Pod != nil && !w.c.TLS.Served(m) {
			waiting = append(waiting, m.Name)
		}
	}
	distrusting := distrusting(w.c, side, a.Signer)
	switch {
	case len(waiting) > 0:
		w.report(reasons.Note(v1alpha1.ReasonRotatingCA, fmt.Sprintf("the %s CA is being rotated: these still have "+
			"certificates from the old CA: %s", side, abbreviate(waiting))))
	case len(distrusting) > 0:
		w.report(reasons.Note(v1alpha1.ReasonRotatingCA, fmt.Sprintf("the %s CA is being rotated: these Pods do not "+
			"trust the new CA yet: %s", side, abbreviate(distrusting))))
	case side == state.ClientSide && !w.clientsLoaded(a):
	case otherRotationPending(w.c, side):
		w.report(reasons.Note(v1alpha1.ReasonRotatingCA,
			fmt.Sprintf("the %s CA is being rotated: members will restart once for both CAs", side)))
	default:
		w.propose(caRotation, steps.SetAuthority{Side: side, Change: steps.FinishRotation,
			Why: "the old CA is no longer in use"},
			v1alpha1.ReasonRotatingCA, "the old CA is no longer in use")
	}
}

// usersPoll is how often to check whether the Secrets of EtcdUsers are written, which takes only moments.
const usersPoll = 5 * time.Second

// clientsLoaded reports whether the clients have had time to reload the client Secret, or an administrator has
// confirmed that they did. A program such as kube-apiserver reads its CA file only on startup.
func (w *planner) clientsLoaded(a state.CAState) bool {
	c := w.c
	cert := c.TLS.Certificates[state.ClientCertificate]
	if lostForGood(w.c, state.ClientCertificate, cert) {
		return true // it comes with the next CA only
	}
	if !cert.Exists || cert.Bundle != a.Bundle {
		w.report(reasons.Note(v1alpha1.ReasonRotatingCA,
			"the client CA is being rotated: Secret "+cert.Secret+" has not been updated yet").About(cert.Secret))
		return false
	}
	if clientsDone(w.c, a) {
		return true
	}
	if behind := usersBehind(c, a); len(behind) > 0 {
		w.wakeAfter(usersPoll)
		w.report(reasons.Note(v1alpha1.ReasonRotatingCA,
			"the client CA is being rotated: the Secrets of these EtcdUsers have not been updated yet: "+abbreviate(behind)))
		if c.Etcd.Serving { // otherwise they wait for the cluster
			w.report(reasons.UsersHoldRotation.With(abbreviate(behind)))
		}
		return false
	}
	delayed := ""
	if _, last := graceStart(c, a); last != "" {
		delayed = " (counted from the late update of EtcdUser " + last + ")"
	}
	load, until := clientsLoad(c), clientsUntil(c, a)
	w.Signals.ClientsMustLoad, w.Signals.ClientsDeadline = load, until
	w.wakeAfter(until.Sub(c.Now))
	w.report(reasons.Note(v1alpha1.ReasonRotatingCA,
		"the client CA is being rotated: clients must reload Secret "+cert.Secret).About(cert.Secret).
		Suggest(reasons.RestartClients.With(v1alpha1.AnnotationClientsLoaded, load, until.UTC().Format(time.RFC3339),
			delayed)))
	return false
}

package etcduser

import (
	"crypto/x509"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/access"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/operator/owned"
)

// errSecretsNotReadLive means that the cached Secrets seem to need a change, so the caller must read them from the API
// server and decide again.
var errSecretsNotReadLive = errors.New("the Secrets have not been read from the API server yet")

// observation is everything that was read to decide about an EtcdUser: its cluster, the client CA and its Secrets.
type observation struct {
	now time.Time
	// clockSkewed reports whether the API server's clock is far from now.
	clockSkewed bool
	// cluster is nil if it does not exist, or is being deleted.
	cluster *v1alpha1.EtcdCluster
	// clientCA is nil until the cluster has published its client CA.
	clientCA *clientCA
	// wanted are the Secrets in the spec. secrets are those that belong to this EtcdUser, by name. They may be shared
	// with the cache, so do not modify them.
	wanted     []v1alpha1.UserSecret
	secrets    map[string]*corev1.Secret
	reconciler *owned.Reconciler
	// confirmed reports whether the wanted Secrets were read from the API server. taken then has an error for each name
	// that something else owns.
	confirmed bool
	taken     map[string]error
	// grant confirms that the user is set up in etcd, and is nil until then. held says why the cluster cannot set the user
	// up now; empty if that is about to happen. absent reports whether etcd is known to lack the user.
	grant  *access.Grant
	held   string
	absent bool
	// signed is the certificate that cert-manager has just signed, with its key. unsigned is the error if it has not.
	signed   pki.Pair
	unsigned error
}

// decision is which Secrets to write or delete for an EtcdUser, and what its status says.
type decision struct {
	// ready is the Ready condition. If it has no reason, the condition in the status stays unchanged.
	ready metav1.Condition
	// problem is why the user is not ready; zero if that never requires action.
	problem reasons.Problem
	// changes are the Secrets to write, and unwanted those to delete afterwards.
	changes  []secretChange
	unwanted []*corev1.Secret
	// certificate is the certificate for the Secrets. issuer identifies its CA and the CA bundle, for status.issuer.id.
	certificate *x509.Certificate
	issuer      string
	// again is when to reconcile again without an event; 0 for never.
	again time.Duration
}

// notReadyDecision returns a decision that reports the problem and leaves all Secrets unchanged. Their clients keep
// access until the certificate expires.
func notReadyDecision(p reasons.Problem) decision {
	return decision{again: retry}.withNotReadyCondition(p)
}

// withNotReadyCondition makes the problem the reason of the Ready condition.
func (d decision) withNotReadyCondition(p reasons.Problem) decision {
	d.ready = metav1.Condition{Status: metav1.ConditionFalse, Reason: p.Reason, Message: p.Brief().Text()}
	d.problem = p
	return d
}

// noCertificateProblem is the problem of a user for which no certificate can be issued.
func noCertificateProblem(why string) reasons.Problem {
	return reasons.Wait(v1alpha1.ReasonNoCertificate, why)
}

// decideSecretsAndStatus says which Secrets to write, and what the status says. Invariant: nothing is issued before the
// user is set up in etcd (its grant), or for more than spec.access of the EtcdCluster permits.
func decideSecretsAndStatus(u *v1alpha1.EtcdUser, seen observation) (decision, error) {
	if d, refused := decideIfUserRefused(u, seen); refused {
		return d, nil
	}
	if d, waits := decideIfWaitingForCluster(u, seen); waits {
		if d.ready.Reason == "" {
			d = reportIfCertificateOverdue(u, seen.now)
		}
		return d, nil
	}
	pair, problem, err := seen.reuseOrIssueKeyPair(u)
	if err != nil || len(pair.Cert) == 0 {
		return notReadyDecision(ptr.Deref(problem, noCertificateProblem(""))), err
	}
	certificate, err := pki.ParseCertificate(pair.Cert)
	if err != nil {
		return decision{}, fmt.Errorf("read the certificate: %w", err)
	}
	d := grantedDecision(u, seen.cluster)
	d.ready.Message = reasons.Join(d.ready.Message, seen.describePendingLifetime(u, certificate))
	d.again = max(soon, seen.renewAt(u, certificate).Sub(seen.now))
	if problem != nil && certs.HasSource(seen.cluster) { // the operator replaces a CA of its own by itself
		d = d.withNotReadyCondition(*problem)
	}
	if problem != nil || seen.grant.Kept || seen.clockSkewed {
		d.again = retry
	}
	d.certificate, d.issuer = certificate, seen.clientCA.issuerID(pair)
	values := seen.clientCA.secretValues(pair, seen.cluster)
	values[v1alpha1.ValueUserName], values[v1alpha1.ValuePassword] =
		[]byte(seen.grant.UserName), []byte(seen.grant.Password)
	d.changes, d.unwanted = seen.secretChanges(u, values), seen.unwantedSecrets()
	if len(d.changes)+len(d.unwanted) > 0 && !seen.confirmed {
		return decision{}, errSecretsNotReadLive
	}
	return d, nil
}

// reportIfCertificateOverdue returns the decision for a wait that is normally too short to report. The status stays
// unchanged until a certificate has been due for longer than retry, and then reports the problem.
func reportIfCertificateOverdue(u *v1alpha1.EtcdUser, now time.Time) decision {
	due := u.Status.CertificateRenewal
	if u.Status.CertificateExpires == nil {
		due = &u.CreationTimestamp
	}
	if due.IsZero() || now.Before(due.Add(retry)) {
		return decision{again: retry}
	}
	return notReadyDecision(noCertificateProblem(
		fmt.Sprintf("a certificate is due, but EtcdCluster %s has not published its client "+
			"CA or set up this user", certs.ClusterOfUser(u))).Suggest(reasons.AskClusterOwner))
}

// decideIfUserRefused reports whether the user gets no certificate until an administrator makes a change, and returns
// the decision that says why.
func decideIfUserRefused(u *v1alpha1.EtcdUser, seen observation) (decision, bool) {
	c, r := seen.cluster, permissions.Refuse(seen.cluster, u)
	switch {
	case !permissions.AllowanceOf(c, u.Namespace).Empty() && whyNoCACanSign(c) != nil:
		return notReadyDecision(*whyNoCACanSign(c)), true
	case r != nil && (seen.grant == nil || !seen.grant.Kept || !permissions.Effective(c, u).HasPermissions()):
		return notReadyDecision(*r), true
	case seen.clientCA != nil && seen.clientCA.shared:
		return notReadyDecision(sharedCAProblem(c)), true
	case seen.grant != nil && seen.grant.Taken:
		return notReadyDecision(reasons.Wait(v1alpha1.ReasonUserExists,
			"etcd has a user "+seen.grant.UserName+" that the operator did not create and will not change").
			Suggest(reasons.RenameUser.With(seen.grant.UserName))), true
	default:
		return decision{}, false
	}
}

// decideIfWaitingForCluster reports whether the user must wait for its cluster, and returns the decision for that wait.
// Each of these waits is resolved by an event.
func decideIfWaitingForCluster(u *v1alpha1.EtcdUser, seen observation) (decision, bool) {
	c, cluster := seen.cluster, "EtcdCluster "+certs.ClusterOfUser(u).String()
	was := ptr.Deref(meta.FindStatusCondition(u.Status.Conditions, v1alpha1.ConditionReady), metav1.Condition{})
	ready := metav1.Condition{Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonStarting}
	wasReady := was.Status == metav1.ConditionTrue && was.ObservedGeneration == u.Generation
	switch {
	case len(c.Status.Endpoints) == 0:
		ready.Message = cluster + " has not started yet"
		if is := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady); is != nil {
			ready.Message += ": " + is.Reason
		}
	case seen.grant != nil:
		// The cluster is about to publish its CA, or to record it as a CA that signs for users with limited permissions.
		return decision{}, seen.clientCA == nil ||
			(seen.grant.Signer != "" && seen.grant.Signer != seen.clientCA.signedBy.Hash())
	case ptr.Deref(c.Spec.Hibernated, false):
		d := grantedDecision(u, c)
		if d.ready.Status == metav1.ConditionTrue && !seen.hasCurrentCertificate(u) {
			d.ready.Message += ". The user's Secrets are written then"
		}
		return d, true
	case seen.held == "":
		return decision{}, true // the answer comes in a moment
	case wasReady && !seen.absent && seen.hasCurrentCertificate(u):
		return decision{}, true // it was issued before this process started
	default:
		ready.Message = "the user is waiting for " + cluster + ": " + seen.held
	}
	return decision{ready: ready}, true
}

// whyNoCACanSign says why no CA can sign for the users of the cluster; nil if one can.
func whyNoCACanSign(c *v1alpha1.EtcdCluster) *reasons.Problem {
	switch mode := metadata.TLSMode(c); {
	case mode == v1alpha1.TLSDisabled:
		return new(noCertificateProblem(
			fmt.Sprintf("EtcdCluster %s/%s has tls.mode %s: anyone who can connect has full access, "+
				"without an EtcdUser", c.Namespace, c.Name, mode)))
	case mode == v1alpha1.TLSSecrets:
		return new(noCertificateProblem(
			fmt.Sprintf("the CA of EtcdCluster %s/%s is not managed by the operator (tls.mode %s)",
				c.Namespace, c.Name, mode)).Suggest(reasons.RequestCertificateElsewhere))
	case mode == v1alpha1.TLSCertManager && c.Spec.TLS.CertManager != nil &&
		strings.HasSuffix(ptr.Deref(c.Spec.TLS.CertManager.ClientIssuer.Kind, ""), "ClusterIssuer"):
		return new(sharedCAProblem(c))
	default:
		return nil
	}
}

func sharedCAProblem(c *v1alpha1.EtcdCluster) reasons.Problem {
	return noCertificateProblem(fmt.Sprintf("the client CA of EtcdCluster %s/%s is shared, so a certificate would grant "+
		"access beyond this cluster", c.Namespace, c.Name)).Suggest(reasons.DedicateIssuer)
}

// grantedDecision is the decision for a user whose Secrets are written.
func grantedDecision(u *v1alpha1.EtcdUser, c *v1alpha1.EtcdCluster) decision {
	if r := permissions.Refuse(c, u); r != nil {
		return decision{}.withNotReadyCondition(*r)
	}
	if ptr.Deref(c.Spec.Hibernated, false) {
		// Like the cluster and its archive, the user is as specified, so a pipeline that waits for Ready continues.
		return decision{ready: metav1.Condition{
			Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonHibernated,
			Message: fmt.Sprintf("EtcdCluster %s is hibernated. To connect, set its spec.hibernated to false",
				certs.ClusterOfUser(u)),
		}}
	}
	var names []string
	for _, s := range certs.UserSecrets(u) {
		names = append(names, s.Name)
	}
	return decision{ready: metav1.Condition{
		Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonAccessGiven,
		Message: "up to date: Secret " + strings.Join(names, ", ") + describeIgnoredRenewal(u, c),
	}}
}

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

// errUnconfirmed says that the cache shows work to do, which is decided only from the live Secrets.
var errUnconfirmed = errors.New("the Secrets have not been read from the API server yet")

// observation is what is known of an EtcdUser.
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
	// confirmed reports whether the wanted Secrets were read live. taken then says why a name is not available.
	confirmed bool
	taken     map[string]error
	// grant is nil until etcd is ready for this user. held says what the cluster waits for, if that takes a while.
	grant *access.Grant
	held  string
	// signed is what cert-manager has just signed, and unsigned why it has not.
	signed   pki.Pair
	unsigned error
}

// decision is what an EtcdUser gets, and what its status says.
type decision struct {
	// ready is the condition; without a reason it stays as it is.
	ready metav1.Condition
	// problem is why it is not ready; zero if that never requires action.
	problem reasons.Problem
	// changes are the Secrets to write, and unwanted those to delete afterwards.
	changes  []change
	unwanted []*corev1.Secret
	// certificate in the Secrets, and issuer as in the status.
	certificate *x509.Certificate
	issuer      string
	// again is when to reconcile again without an event; 0 for never.
	again time.Duration
}

// refusal leaves all Secrets unchanged. Their clients keep access until the certificate expires.
func refusal(p reasons.Problem) decision { return decision{again: retry}.notReady(p) }

// notReady makes the problem the reason of the Ready condition.
func (d decision) notReady(p reasons.Problem) decision {
	d.ready = metav1.Condition{Status: metav1.ConditionFalse, Reason: p.Reason, Message: p.Brief().Text()}
	d.problem = p
	return d
}

// noCertificate is the problem of a user for which no certificate can be issued.
func noCertificate(why string) reasons.Problem {
	return reasons.Wait(v1alpha1.ReasonNoCertificate, why)
}

// decide says what to write. Invariant: nothing is issued without a grant, or for more than spec.access of the
// EtcdCluster permits.
func decide(u *v1alpha1.EtcdUser, seen observation) (decision, error) {
	if d, refused := refused(u, seen); refused {
		return d, nil
	}
	if d, waits := waiting(u, seen); waits {
		if d.ready.Reason == "" {
			d = overdue(u, seen.now)
		}
		return d, nil
	}
	pair, problem, err := seen.pair(u)
	if err != nil || len(pair.Cert) == 0 {
		return refusal(ptr.Deref(problem, noCertificate(""))), err
	}
	certificate, err := pki.ParseCertificate(pair.Cert)
	if err != nil {
		return decision{}, fmt.Errorf("read the certificate: %w", err)
	}
	d := given(u, seen.cluster)
	d.ready.Message = reasons.Join(d.ready.Message, seen.keptLifetime(u, certificate))
	d.again = max(soon, seen.renewAt(u, certificate).Sub(seen.now))
	if problem != nil && certs.HasSource(seen.cluster) { // the operator replaces a CA of its own by itself
		d = d.notReady(*problem)
	}
	if problem != nil || seen.grant.Kept || seen.clockSkewed {
		d.again = retry
	}
	d.certificate, d.issuer = certificate, seen.clientCA.id(pair)
	values := seen.clientCA.values(pair, seen.cluster)
	values[v1alpha1.ValueUserName], values[v1alpha1.ValuePassword] =
		[]byte(seen.grant.UserName), []byte(seen.grant.Password)
	d.changes, d.unwanted = seen.changes(u, values), seen.unwanted()
	if len(d.changes)+len(d.unwanted) > 0 && !seen.confirmed {
		return decision{}, errUnconfirmed
	}
	return d, nil
}

// overdue limits the waits that normally end before they are worth reporting.
func overdue(u *v1alpha1.EtcdUser, now time.Time) decision {
	due := u.Status.CertificateRenewal
	if u.Status.CertificateExpires == nil {
		due = &u.CreationTimestamp
	}
	if due.IsZero() || now.Before(due.Add(retry)) {
		return decision{again: retry}
	}
	return refusal(noCertificate(fmt.Sprintf("a certificate is due, but EtcdCluster %s has not published its client "+
		"CA or set up this user", certs.ClusterOfUser(u))).Suggest(reasons.AskClusterOwner))
}

// refused says why the user gets nothing until an administrator makes a change.
func refused(u *v1alpha1.EtcdUser, seen observation) (decision, bool) {
	c, r := seen.cluster, permissions.Refuse(seen.cluster, u)
	switch {
	case !permissions.AllowanceOf(c, u.Namespace).Empty() && noCA(c) != nil:
		return refusal(*noCA(c)), true
	case r != nil && (seen.grant == nil || !seen.grant.Kept || !permissions.Effective(c, u).HasPermissions()):
		return refusal(*r), true
	case seen.clientCA != nil && seen.clientCA.shared:
		return refusal(sharedCA(c)), true
	case seen.grant != nil && seen.grant.Taken:
		return refusal(reasons.Wait(v1alpha1.ReasonUserExists,
			"etcd has a user "+seen.grant.UserName+" that the operator did not create and will not change").
			Suggest(reasons.RenameUser.With(seen.grant.UserName))), true
	default:
		return decision{}, false
	}
}

// waiting says what has to happen first. Each of these waits is resolved by an event.
func waiting(u *v1alpha1.EtcdUser, seen observation) (decision, bool) {
	c, cluster := seen.cluster, "EtcdCluster "+certs.ClusterOfUser(u).String()
	was := ptr.Deref(meta.FindStatusCondition(u.Status.Conditions, v1alpha1.ConditionReady), metav1.Condition{})
	ready := metav1.Condition{Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonStarting}
	switch {
	case len(c.Status.Endpoints) == 0:
		ready.Message = cluster + " has not started yet"
		if is := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady); is != nil {
			ready.Message += ": " + is.Reason
		}
	case seen.grant != nil:
		// The cluster is about to publish its CA, or to record it as a CA of tenants.
		return decision{}, seen.clientCA == nil ||
			(seen.grant.Signer != "" && seen.grant.Signer != seen.clientCA.signedBy.Hash())
	case ptr.Deref(c.Spec.Hibernated, false):
		d := given(u, c)
		if d.ready.Status == metav1.ConditionTrue && !seen.hasCertificate(u) {
			d.ready.Message += ". The user's Secrets are written then"
		}
		return d, true
	case seen.held == "":
		return decision{}, true // the answer comes in a moment
	case was.Status == metav1.ConditionTrue && was.ObservedGeneration == u.Generation && seen.hasCertificate(u):
		return decision{}, true // an earlier operator issued it
	default:
		ready.Message = "the user is waiting for " + cluster + ": " + seen.held
	}
	return decision{ready: ready}, true
}

// noCA says why no CA can sign for the users of the cluster; nil if one can.
func noCA(c *v1alpha1.EtcdCluster) *reasons.Problem {
	switch mode := metadata.TLSMode(c); {
	case mode == v1alpha1.TLSDisabled:
		return new(noCertificate(fmt.Sprintf("EtcdCluster %s/%s has tls.mode %s: anyone who can connect has full access, "+
			"without an EtcdUser", c.Namespace, c.Name, mode)))
	case mode == v1alpha1.TLSSecrets:
		return new(noCertificate(fmt.Sprintf("the CA of EtcdCluster %s/%s is not managed by the operator (tls.mode %s)",
			c.Namespace, c.Name, mode)).Suggest(reasons.RequestCertificateElsewhere))
	case mode == v1alpha1.TLSCertManager && c.Spec.TLS.CertManager != nil &&
		strings.HasSuffix(ptr.Deref(c.Spec.TLS.CertManager.ClientIssuer.Kind, ""), "ClusterIssuer"):
		return new(sharedCA(c))
	default:
		return nil
	}
}

func sharedCA(c *v1alpha1.EtcdCluster) reasons.Problem {
	return noCertificate(fmt.Sprintf("the client CA of EtcdCluster %s/%s is shared, so a certificate would grant "+
		"access beyond this cluster", c.Namespace, c.Name)).Suggest(reasons.DedicateIssuer)
}

// given is the decision for a user whose Secrets are written.
func given(u *v1alpha1.EtcdUser, c *v1alpha1.EtcdCluster) decision {
	if r := permissions.Refuse(c, u); r != nil {
		return decision{}.notReady(*r)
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
		Message: "up to date: Secret " + strings.Join(names, ", ") + ignoredRenewal(u, c),
	}}
}

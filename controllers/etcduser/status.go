package etcduser

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/access"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// maxMessage bounds the message of a condition, in bytes. Kubernetes takes 32768.
	maxMessage = 1200
	// maxPermissions is the limit of status.permissions in the CRD.
	maxPermissions = 256
)

// withAttemptResult returns the decision to report in the status after an attempt to write the Secrets ended with err.
// An error that may be temporary is left out of the status only for the first freeAttempts attempts.
func withAttemptResult(d decision, err error, b backoff) decision {
	if err == nil {
		if len(d.changes) > 0 && b.writes >= contested {
			return d.withNotReadyCondition(reasons.Wait(v1alpha1.ReasonSecretNotWritten,
				"something keeps changing Secret "+d.changes[0].wanted.Name+" after the operator writes it").
				Do(reasons.ExcludeSecretFromTool))
		}
		return d
	}
	text := reasons.Shorten(strings.ReplaceAll(err.Error(), "\n", "; "), maxMessage/2)
	switch foreign, is := errors.AsType[*foreignSecretError](err); {
	case is:
		return notReadyDecision(foreign.problem())
	case apierrors.IsForbidden(err), apierrors.IsInvalid(err):
		return notReadyDecision(reasons.Wait(v1alpha1.ReasonNotApplied, "Kubernetes rejected a Secret: "+text).
			Do(reasons.CorrectUserSecrets))
	case b.attempts <= freeAttempts, errors.Is(err, errNotSignedYet):
		return decision{}
	default:
		return notReadyDecision(reasons.Wait(v1alpha1.ReasonSecretNotWritten, "the Secrets are not up to date: "+text))
	}
}

// report updates the status and the metrics.
func (r *Reconciler) report(ctx context.Context, u *v1alpha1.EtcdUser, d decision, seen observation) error {
	defer r.Metrics.set(u) // even if the status cannot be written
	if d.ready.Reason == "" && len(u.Status.Conditions) == 0 {
		return nil
	}
	before, s := u.Status.DeepCopy(), &u.Status
	if d.ready.Reason != "" {
		setConditions(u, d, seen.now)
	}
	if d.certificate != nil && (s.Issuer == nil || s.Issuer.ID != d.issuer) {
		s.Issuer = &v1alpha1.UserIssuer{ID: d.issuer, Since: new(metav1.NewTime(seen.now.Truncate(time.Second)))}
	}
	// A running application must not count as a new user because its status was lost, or one of its Secrets fails.
	if s.Issuer == nil && seen.clientCA != nil && seen.hasCurrentCertificate(u) {
		id := seen.clientCA.issuerID(seen.storedKeyPairs()[0])
		s.Issuer = &v1alpha1.UserIssuer{ID: id, Since: new(metav1.NewTime(seen.now.Truncate(time.Second)))}
	}
	if first := seen.firstCertificateToExpire(); first != nil && (d.certificate != nil || seen.confirmed) {
		s.CertificateExpires = new(metav1.NewTime(first.NotAfter))
		s.CertificateRenewal = new(metav1.NewTime(pki.RenewAt(first).Truncate(time.Second)))
		s.PreviousCertificateExpires = certs.ReloadDeadline(
			s.PreviousCertificateExpires, before.CertificateExpires, s.CertificateExpires, seen.now)
	}
	if d.certificate != nil { // all Secrets are written
		setPasswordStatus(s, *seen.grant)
	}
	r.setConnectionStatus(u, seen.cluster)
	if has, known := seen.effectivePermissions(u); known {
		s.AllRights, s.Permissions = &has.All, has.Permissions()
		s.Permissions = s.Permissions[:min(len(s.Permissions), maxPermissions)]
	}
	return r.writeStatus(ctx, before, u)
}

// writeStatus writes the status if it has changed, and emits an event if it shows another certificate.
func (r *Reconciler) writeStatus(ctx context.Context, before *v1alpha1.EtcdUserStatus, u *v1alpha1.EtcdUser) error {
	s := &u.Status
	if equality.Semantic.DeepEqual(before, s) {
		return nil
	}
	if err := r.Client.Status().Update(ctx, u); err != nil {
		return fmt.Errorf("write the status: %w", err)
	}
	if r.Events != nil && certs.Replaced(before.CertificateExpires, s.CertificateExpires) {
		r.Events.Eventf(u, nil, corev1.EventTypeNormal, certs.ReasonReplaced, "Renew", "%s",
			certs.ReplacedNote(s.PreviousCertificateExpires))
	}
	return nil
}

func setConditions(u *v1alpha1.EtcdUser, d decision, now time.Time) {
	s := &u.Status
	s.ObservedGeneration, s.UserName = new(u.Generation), new(permissions.Name(u))
	d.ready.Type, d.ready.Message = v1alpha1.ConditionReady, state.Truncate(d.ready.Message, maxMessage)
	d.problem.Cause = reasons.OfReady(d.ready).Cause
	s.Waits = reasons.Waits(now, reasons.Problems{d.problem}, s.Waits)
	for _, cond := range []metav1.Condition{d.ready, reasons.ActionRequired(s.Waits)} {
		cond.ObservedGeneration = u.Generation
		meta.SetStatusCondition(&s.Conditions, cond)
	}
}

// setPasswordStatus records in the status which password the Secrets have. That starts the time for which the previous
// password stays valid (spec.password.overlap).
func setPasswordStatus(s *v1alpha1.EtcdUserStatus, g access.Grant) {
	s.PasswordUserName, s.PreviousPasswordExpires = nil, nil
	if g.Password != "" {
		s.PasswordUserName = &g.UserName
	}
	if !g.PreviousExpires.IsZero() {
		s.PreviousPasswordExpires = new(metav1.NewTime(g.PreviousExpires.Truncate(time.Second)))
	}
}

// setConnectionStatus sets the cluster's endpoints, Service URL and etcd image in the user's status. They stay empty if
// the cluster does not allow users from that namespace.
func (r *Reconciler) setConnectionStatus(u *v1alpha1.EtcdUser, c *v1alpha1.EtcdCluster) {
	s := &u.Status
	s.Endpoints, s.ServiceURL, s.Image = nil, nil, nil
	if permissions.AllowanceOf(c, u.Namespace).Empty() {
		return
	}
	s.Endpoints, s.ServiceURL = c.Status.Endpoints, new(metadata.ClientServiceURL(c))
	if version := c.Status.Version; version != nil {
		s.Image = new(member.ImageOf(c, r.ImageRepository, *version))
	}
}

// effectivePermissions returns what the user's credentials allow. It is unknown while etcd's users lag behind the
// specs.
func (o observation) effectivePermissions(u *v1alpha1.EtcdUser) (has permissions.User, known bool) {
	switch {
	case o.cluster == nil || !o.canConnect(u) || (o.grant != nil && o.grant.Taken):
		return permissions.User{}, true
	case !permissions.HasAuthentication(o.cluster) && (o.grant == nil || o.grant.Signer == ""):
		// Only the grant of a user with limited permissions names a signer. The grant may be newer than the cluster's status.
		return permissions.User{All: true}, true
	}
	has = permissions.Effective(o.cluster, u)
	return has, o.held == "" && (o.grant != nil || !has.HasPermissions())
}

// canConnect reports whether the user may hold a certificate that the members accept. Deleting a Secret does not
// invalidate its copies, so without a Secret the status decides.
func (o observation) canConnect(u *v1alpha1.EtcdUser) bool {
	has := o.storedKeyPairs()
	if o.clientCA != nil && len(has) > 0 {
		return slices.ContainsFunc(has, o.membersAcceptCertificate)
	}
	return u.Status.CertificateExpires != nil && o.now.Before(u.Status.CertificateExpires.Time)
}

// Package etcduser reconciles EtcdUsers. A user is a client of its cluster: nothing here can change the cluster.
package etcduser

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/access"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/rights"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/memory"
)

const (
	// retry is how often the operator retries when no event signals the fix, as for a Secret with another owner.
	retry = time.Minute
	// soon is when the cache shows what was just written, and when Kubernetes has deleted what a former EtcdUser left.
	soon = time.Second
	// maxMessage bounds the message of a condition, in bytes. Kubernetes takes 32768.
	maxMessage = 1200
)

// Reconciler reconciles EtcdUsers.
type Reconciler struct {
	Client client.Client
	// Secrets reads the Secrets of EtcdUsers. They have no cluster label, so they are in a separate cache.
	Secrets client.Reader
	// Live reads directly from the API server.
	Live client.Reader
	// Namespaces are the namespaces that the operator watches. Empty means all.
	Namespaces []string
	Now        func() time.Time
	// Ledger records which users have been set up in etcd.
	Ledger *access.Ledger

	woken chan event.GenericEvent
	// orders are kept by the key of the user.
	orders memory.PerObject[*order]
}

// +kubebuilder:rbac:groups=quorate.dev,resources=etcdusers,verbs=get;list;watch
// +kubebuilder:rbac:groups=quorate.dev,resources=etcdusers/status,verbs=update
// +kubebuilder:rbac:groups="",resources=secrets,verbs=get;list;watch;create;update;delete

// Reconcile writes the Secrets of an EtcdUser, and reports whether they are up to date.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	u := &v1alpha1.EtcdUser{}
	if err := r.Client.Get(ctx, req.NamespacedName, u); err != nil {
		if apierrors.IsNotFound(err) {
			return ctrl.Result{}, r.closeOrder(ctx, req.String()) // Kubernetes deletes its Secrets
		}
		return ctrl.Result{}, fmt.Errorf("read the EtcdUser: %w", err)
	}
	if !u.DeletionTimestamp.IsZero() {
		return ctrl.Result{}, nil
	}
	seen, err := r.observe(ctx, u)
	if err != nil {
		return ctrl.Result{}, err
	}
	d, err := r.act(ctx, u, seen)
	switch {
	case errors.Is(err, errNotYet):
		return ctrl.Result{RequeueAfter: soon}, nil
	case errors.As(err, new(*foreignError)):
		d = refusal(v1alpha1.ReasonOwnershipConflict, err.Error())
	case apierrors.IsForbidden(err), apierrors.IsInvalid(err):
		d = refusal(v1alpha1.ReasonNotApplied, "Kubernetes rejected a Secret: "+err.Error())
	case err != nil:
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: d.again}, r.report(ctx, u, d, seen.now)
}

// act decides, gets a certificate from cert-manager if that takes one, and writes the Secrets.
func (r *Reconciler) act(ctx context.Context, u *v1alpha1.EtcdUser, seen observation) (decision, error) {
	d, err := decide(u, seen)
	if errors.Is(err, errUnsigned) {
		seen.signed, seen.unsigned = r.fromCertManager(ctx, u, seen)
		if errors.Is(seen.unsigned, errNotYet) {
			return d, seen.unsigned
		}
		d, err = decide(u, seen)
	}
	if err != nil || d.secrets == nil {
		return d, err
	}
	return d, r.write(ctx, u, d.secrets, seen.secrets)
}

// report writes the status if it has changed.
func (r *Reconciler) report(ctx context.Context, u *v1alpha1.EtcdUser, d decision, now time.Time) error {
	if d.ready.Reason == "" {
		return nil
	}
	before := u.Status.DeepCopy()
	s := &u.Status
	s.ObservedGeneration, s.UserName = &u.Generation, new(rights.Name(u))
	d.ready.Type, d.ready.Message = v1alpha1.ConditionReady, state.Truncate(d.ready.Message, maxMessage)
	waits, action := reasons.OfReady(now, d.ready, s.Waits)
	s.Waits = waits
	for _, cond := range []metav1.Condition{d.ready, action} {
		cond.ObservedGeneration = u.Generation
		meta.SetStatusCondition(&s.Conditions, cond)
	}
	if d.certificate != nil {
		s.CertificateExpires = new(metav1.NewTime(d.certificate.NotAfter))
		if s.Issuer == nil || s.Issuer.ID != d.issuer {
			s.Issuer = &v1alpha1.UserIssuer{ID: d.issuer, Since: new(metav1.NewTime(now.Truncate(time.Second)))}
		}
	}
	if equality.Semantic.DeepEqual(*before, *s) {
		return nil
	}
	if err := r.Client.Status().Update(ctx, u); err != nil {
		return fmt.Errorf("write the status: %w", err)
	}
	return nil
}

// observe reads what a decision needs, all from caches.
func (r *Reconciler) observe(ctx context.Context, u *v1alpha1.EtcdUser) (observation, error) {
	seen := observation{now: r.Now(), secrets: map[string]*corev1.Secret{}}
	var list corev1.SecretList
	if err := r.Secrets.List(ctx, &list, client.InNamespace(u.Namespace)); err != nil {
		return seen, fmt.Errorf("list the Secrets of EtcdUsers: %w", err)
	}
	for i := range list.Items {
		if metav1.IsControlledBy(&list.Items[i], u) {
			seen.secrets[list.Items[i].Name] = &list.Items[i]
		}
	}
	key := resources.ClusterOfUser(u)
	if len(r.Namespaces) > 0 && !slices.Contains(r.Namespaces, key.Namespace) {
		return seen, nil // the cache has no answer for it
	}
	c := &v1alpha1.EtcdCluster{}
	if err := r.Client.Get(ctx, key, c); err != nil {
		if apierrors.IsNotFound(err) {
			return seen, nil
		}
		return seen, fmt.Errorf("read the EtcdCluster: %w", err)
	}
	if !c.DeletionTimestamp.IsZero() {
		return seen, nil
	}
	seen.cluster = c
	seen.grant, seen.held = r.Ledger.Grant(c, u)
	var err error
	seen.authority, err = r.authority(ctx, c)
	return seen, err
}

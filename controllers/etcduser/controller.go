// Package etcduser reconciles EtcdUsers. A user is a client of its cluster: nothing here can change the cluster.
package etcduser

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/access"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/operator/clock"
	"github.com/quorate/quorate/internal/operator/memory"
	"github.com/quorate/quorate/internal/operator/owned"
)

const (
	// retry is the longest time between attempts when no event signals the fix, as for a Secret with another owner.
	retry = time.Minute
	// soon is a delay after which the cache normally shows what was just written.
	soon = time.Second
	// attemptTimeout bounds one attempt to write a user's Secrets. A webhook may take 30 s for each write.
	attemptTimeout = 45 * time.Second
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
	// APITime is the API server's clock. It may be nil.
	APITime func() time.Time
	// Ledger records which users have been set up in etcd.
	Ledger *access.Ledger
	// ImageRepository is the etcd image of clusters that specify no repository; empty means the official image.
	ImageRepository string
	// Events and Metrics may be nil.
	Events  events.EventRecorder
	Metrics *Metrics

	woken            chan event.GenericEvent
	namespaceLimiter namespaceLimiter
	// orders, backoffs and reconcilers hold the in-memory state of each EtcdUser, by "namespace/name".
	pendingRequests memory.PerObject[*pendingCertificateRequest]
	backoffs        memory.PerObject[backoff]
	reconcilers     memory.PerObject[*owned.Reconciler]
}

// +kubebuilder:rbac:groups=quorate.dev,resources=etcdusers,verbs=list;watch
// +kubebuilder:rbac:groups=quorate.dev,resources=etcdusers/status,verbs=update
// +kubebuilder:rbac:groups="",resources=secrets,verbs=get;list;watch;create;update;delete

// Reconcile writes the Secrets of an EtcdUser, and reports whether they are up to date.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	leave := r.namespaceLimiter.acquireSlot(req.Namespace)
	if leave == nil {
		return ctrl.Result{RequeueAfter: soon}, nil
	}
	defer leave()
	u := &v1alpha1.EtcdUser{}
	err := r.Client.Get(ctx, req.NamespacedName, u)
	if client.IgnoreNotFound(err) != nil {
		return ctrl.Result{}, fmt.Errorf("read the EtcdUser: %w", err)
	}
	if err != nil || !u.DeletionTimestamp.IsZero() { // Kubernetes deletes its Secrets
		r.Metrics.forget(req.NamespacedName)
		r.backoffs.Forget(req.String())
		r.reconcilers.Forget(req.String())
		return ctrl.Result{}, r.deleteCertificateRequest(ctx, req.String())
	}
	seen, err := r.observe(ctx, u)
	if err != nil {
		return ctrl.Result{}, err
	}
	seen.reconciler = cmp.Or(r.reconcilers.Of(req.String()), &owned.Reconciler{})
	r.reconcilers.Keep(req.String(), seen.reconciler)
	seen.reconciler.Begin(u, seen.now)
	d := r.syncSecrets(ctx, u, &seen)
	if overridden := seen.reconciler.Overridden(); overridden != "" && d.ready.Status == metav1.ConditionTrue {
		d = d.withNotReadyCondition(reasons.Wait(v1alpha1.ReasonSecretNotWritten, overridden).
			Do(reasons.ExcludeSecretFromTool))
	}
	switch err := r.report(ctx, u, d, seen); {
	case apierrors.IsConflict(err): // the cache is behind
		return ctrl.Result{RequeueAfter: soon}, nil
	case err != nil:
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: d.again}, nil
}

// syncSecrets decides from the cache. If Secrets need to change, it tries to write them, unless the backoff forbids
// that. It returns the decision to report.
func (r *Reconciler) syncSecrets(ctx context.Context, u *v1alpha1.EtcdUser, seen *observation) decision {
	key := client.ObjectKeyFromObject(u).String()
	b := r.backoffs.Of(key).resetIfStale(seen.now, seen.secretInputsFingerprint(u))
	if b.isTooEarly(seen.now) {
		return decision{again: b.next.Sub(seen.now)}
	}
	d, err := decideSecretsAndStatus(u, *seen)
	if err == nil {
		b.failed = false
		r.backoffs.Keep(key, b)
		return d
	}
	if errors.Is(err, errSecretsNotReadLive) {
		d, err = r.decideLiveAndWriteSecrets(ctx, u, seen)
	}
	b = b.afterAttempt(r.Now(), len(d.changes) > 0, err)
	r.backoffs.Keep(key, b)
	if err != nil && !errors.Is(err, errNotSignedYet) {
		log.FromContext(ctx).Info("Cannot update the Secrets; retrying", "in", b.delay().String(), "cause", err.Error())
	}
	d = withAttemptResult(d, err, b)
	// Check even a successful write: no event follows if an admission policy has changed the Secret's labels.
	d.again = min(cmp.Or(d.again, retry), b.delay())
	return d
}

// decideLiveAndWriteSecrets decides again from the live Secrets, gets a certificate from cert-manager if necessary, and
// writes the Secrets.
func (r *Reconciler) decideLiveAndWriteSecrets(
	ctx context.Context, u *v1alpha1.EtcdUser, seen *observation,
) (decision, error) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	if err := r.readLiveSecrets(ctx, u, seen); err != nil {
		return decision{}, err
	}
	d, err := decideSecretsAndStatus(u, *seen)
	if errors.Is(err, errUnsigned) {
		seen.signed, seen.unsigned = r.issueWithCertManager(ctx, u, *seen)
		if errors.Is(seen.unsigned, errNotSignedYet) {
			return d, seen.unsigned
		}
		d, err = decideSecretsAndStatus(u, *seen)
	}
	if err != nil {
		return d, err
	}
	return d, r.writeSecrets(ctx, d, *seen)
}

// observe reads what a decision needs, all from caches.
func (r *Reconciler) observe(ctx context.Context, u *v1alpha1.EtcdUser) (observation, error) {
	seen := observation{now: r.Now(), wanted: certs.UserSecrets(u), secrets: map[string]*corev1.Secret{}}
	seen.clockSkewed = clock.Skew(seen.now, r.APITime) != 0
	var list corev1.SecretList
	if err := r.Secrets.List(ctx, &list, client.InNamespace(u.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return seen, fmt.Errorf("list the Secrets of EtcdUsers: %w", err)
	}
	for i := range list.Items {
		if metav1.IsControlledBy(&list.Items[i], u) {
			seen.secrets[list.Items[i].Name] = &list.Items[i]
		}
	}
	key := certs.ClusterOfUser(u)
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
	seen.absent = r.Ledger.Absent(c, u)
	var err error
	seen.clientCA, err = r.clientCA(ctx, c)
	return seen, err
}

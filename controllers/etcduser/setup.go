package etcduser

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/access"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/wiring"
)

// SetupWithManager registers the reconciler with the manager. The argument cluster is the type with which EtcdClusters
// are watched.
func SetupWithManager(mgr ctrl.Manager, r *Reconciler, cluster client.Object) error {
	secrets, err := wiring.AddCache(mgr, cache.Options{
		DefaultLabelSelector: labels.SelectorFromSet(ownLabels()), DefaultTransform: cache.TransformStripManagedFields(),
	}, r.Namespaces)
	if err != nil {
		return err
	}
	r.Secrets, r.woken = secrets, make(chan event.GenericEvent)
	owner := handler.TypedEnqueueRequestForOwner[*corev1.Secret](
		mgr.GetScheme(), mgr.GetRESTMapper(), &v1alpha1.EtcdUser{}, handler.OnlyControllerOwner())
	options := wiring.Options()
	options.ReconciliationTimeout = retry
	options.RateLimiter = workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](soon, retry)
	err = ctrl.NewControllerManagedBy(mgr).
		For(&v1alpha1.EtcdUser{}, builder.WithPredicates(relevantChanges())).
		WatchesRawSource(source.Kind(secrets, &corev1.Secret{}, owner)).
		WatchesRawSource(source.Channel(r.woken, &handler.EnqueueRequestForObject{})).
		Watches(cluster, handler.EnqueueRequestsFromMapFunc(r.usersOfCluster), builder.WithPredicates(relevantChanges())).
		Watches(&corev1.Secret{}, handler.EnqueueRequestsFromMapFunc(r.usersOfCASecret)).
		WithOptions(options).
		Complete(r)
	if err != nil {
		return fmt.Errorf("set up the controller of EtcdUsers: %w", err)
	}
	return nil
}

// relevantChanges keeps only the changes of an EtcdUser or EtcdCluster that users depend on. A cluster's status changes
// with every failed member.
func relevantChanges() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		return fieldsThatTriggerReconcile(e.ObjectOld) != fieldsThatTriggerReconcile(e.ObjectNew)
	}}
}

func fieldsThatTriggerReconcile(obj client.Object) string {
	text := fmt.Sprintln(obj.GetUID(), obj.GetGeneration(), obj.GetAnnotations()[v1alpha1.AnnotationRenewCertificates])
	if cluster, is := obj.(*unstructured.Unstructured); is {
		status, _ := cluster.Object["status"].(map[string]any)
		text += fmt.Sprintln(status["endpoints"], status["httpEndpoints"], status["version"], status["authentication"])
	}
	return text
}

// Wake triggers a reconcile of a user whose entry in the access.Ledger has changed.
func (r *Reconciler) Wake(ctx context.Context, user client.ObjectKey) {
	u := &v1alpha1.EtcdUser{}
	u.Namespace, u.Name = user.Namespace, user.Name
	select {
	case r.woken <- event.GenericEvent{Object: u}:
	case <-ctx.Done():
	}
}

func (r *Reconciler) usersOfCluster(ctx context.Context, cluster client.Object) []reconcile.Request {
	users, _ := access.UsersOf(ctx, r.Client, client.ObjectKeyFromObject(cluster)) // the cache always answers
	requests := make([]reconcile.Request, len(users))
	for i := range users {
		requests[i].NamespacedName = client.ObjectKeyFromObject(&users[i])
	}
	return requests
}

// usersOfCASecret finds the EtcdUsers to reconcile when the Secret of a cluster's client CA or client certificate
// changes.
func (r *Reconciler) usersOfCASecret(ctx context.Context, secret client.Object) []reconcile.Request {
	name := secret.GetLabels()[metadata.LabelCluster]
	switch secret.GetName() {
	case certs.CAName(name, state.ClientSide), certs.ClientSecretName(name):
		cluster := &v1alpha1.EtcdCluster{}
		cluster.Namespace, cluster.Name = secret.GetNamespace(), name
		return r.usersOfCluster(ctx, cluster)
	default:
		return nil
	}
}

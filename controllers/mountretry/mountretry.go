// Package mountretry saves a new Pod the 10 to 15 s that its kubelet waits after a failed attempt to read its PVC.
//
// A kubelet may read a PVC only once the Node authorizer has seen a Pod with it on that node. Both learn that from the
// same write (plugin/pkg/auth/authorizer/node/graph_populator.go), so no order of creation avoids the race. But a
// changed annotation ends the kubelet's backoff (pkg/kubelet/config/config.go, podsDifferSemantically).
package mountretry

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/operator/wiring"
)

const (
	// firstDelay doubles with each retry, so they come 1, 3 and 7 s after scheduling. A later one would save nothing.
	firstDelay = time.Second
	retries    = 3
	// kubeletWait is when the kubelet has retried by itself. It also ends the retries if the cache lags and never shows
	// their count, where more patches would only overload the API server further.
	kubeletWait = 15 * time.Second
)

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// SetupWithManager registers the controller for all Pods in the cache, which has only those of EtcdClusters. apiTime is
// the API server's clock.
func SetupWithManager(mgr ctrl.Manager, apiTime func() time.Time) error {
	enqueue := func(pod client.Object, q queue) {
		if awaitsMount(pod) {
			q.AddAfter(reconcile.Request{NamespacedName: client.ObjectKeyFromObject(pod)}, firstDelay)
		}
	}
	b := ctrl.NewControllerManagedBy(mgr).Named("mountretry").WithOptions(wiring.Options())
	return b.Watches(&corev1.Pod{}, handler.Funcs{
		CreateFunc: func(_ context.Context, e event.CreateEvent, q queue) {
			if !e.IsInInitialList {
				enqueue(e.Object, q)
			}
		},
		UpdateFunc: func(_ context.Context, e event.UpdateEvent, q queue) {
			if !awaitsMount(e.ObjectOld) {
				enqueue(e.ObjectNew, q)
			}
		},
	}).Complete(reconciler{mgr.GetClient(), apiTime})
}

// awaitsMount reports whether a Pod with a PVC has a node, but no sandbox, which the kubelet creates after the mounts.
func awaitsMount(obj client.Object) bool {
	pod, ok := obj.(*corev1.Pod)
	if !ok || pod.Spec.NodeName == "" || pod.Status.Phase != corev1.PodPending || pod.DeletionTimestamp != nil {
		return false
	}
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil }) &&
		!slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionTrue
		})
}

// scheduledAt is when the Pod got its node. One that was created with a node has no such condition at first.
func scheduledAt(pod *corev1.Pod) time.Time {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled {
			return c.LastTransitionTime.Time
		}
	}
	return pod.CreationTimestamp.Time
}

type reconciler struct {
	client  client.Client
	apiTime func() time.Time
}

// Reconcile does not look for the cause, which only events show. Listing them costs more than a needless patch.
func (r reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	pod := &corev1.Pod{}
	if err := r.client.Get(ctx, req.NamespacedName, pod); client.IgnoreNotFound(err) != nil {
		return reconcile.Result{}, fmt.Errorf("read the Pod: %w", err)
	}
	done, _ := strconv.ParseUint(pod.Annotations[metadata.AnnotationMountRetries], 10, 8) // it is absent at first
	if !awaitsMount(pod) || done >= retries || r.apiTime().Sub(scheduledAt(pod)) >= kubeletWait {
		return reconcile.Result{}, nil
	}
	patch := client.MergeFrom(pod.DeepCopy())
	metadata.SetAnnotation(pod, metadata.AnnotationMountRetries, strconv.FormatUint(done+1, 10))
	if err := r.client.Patch(ctx, pod, patch); client.IgnoreNotFound(err) != nil {
		// The kubelet retries by itself.
		return reconcile.Result{}, reconcile.TerminalError(fmt.Errorf("prompt the kubelet: %w", err))
	}
	return reconcile.Result{RequeueAfter: firstDelay << (done + 1)}, nil
}

package etcdcluster

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/wiring"
)

// podEventHandler enqueues the cluster of a changed Pod: immediately, or within statusLag if the Pod is not running
// yet. The progress of such a Pod only changes the status, and the CPUs are busy starting it.
func podEventHandler() handler.EventHandler {
	atOnce := handler.EnqueueRequestsFromMapFunc(clusterOfLabel)
	return handler.Funcs{
		CreateFunc: atOnce.Create,
		DeleteFunc: func(ctx context.Context, e event.DeleteEvent, queue wiring.Queue) {
			wiring.AddUrgent(queue, clusterOfLabel(ctx, e.Object)...) // a voter is down until its Pod is recreated
		},
		UpdateFunc: func(ctx context.Context, e event.UpdateEvent, queue wiring.Queue) {
			pod, ok := e.ObjectNew.(*corev1.Pod)
			if !ok || pod.Status.Phase != corev1.PodPending || pod.DeletionTimestamp != nil {
				atOnce.Update(ctx, e, queue)
				return
			}
			for _, cluster := range clusterOfLabel(ctx, pod) {
				queue.AddAfter(cluster, statusLag)
			}
		},
	}
}

// skipLastPodUpdate filters out the last update before a Pod disappears. A reconcile at that moment would still find
// the Pod, which would delay its replacement by one observation.
func skipLastPodUpdate() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		pod, ok := e.ObjectNew.(*corev1.Pod)
		return !ok || pod.DeletionTimestamp == nil || ptr.Deref(pod.DeletionGracePeriodSeconds, 1) > 0 ||
			len(pod.Finalizers) > 0
	}}
}

// notifyObserver returns a predicate that passes each Pod event to the observer before the event is queued. It filters
// out nothing.
func notifyObserver(o *observe.Observer) predicate.Predicate {
	return predicate.NewPredicateFuncs(func(obj client.Object) bool {
		if pod, ok := obj.(*corev1.Pod); ok {
			o.RecordPodExit(pod)
		}
		return true
	})
}

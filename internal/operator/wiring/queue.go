// Package wiring has what all controllers need so that no object waits for another: their workers, queues and caches.
package wiring

import (
	"time"

	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

const (
	// Workers is high, because when a zone goes silent, every object in it makes a worker wait for seconds.
	Workers = 64
	// AtOnce is the shortest delay for a requeue.
	AtOnce = time.Millisecond
	// maxBackoff replaces the default of about 15 minutes, which would outlast the cause of a failed reconcile.
	maxBackoff = 20 * time.Second
)

type (
	// Queue is the work queue of a controller.
	Queue   = workqueue.TypedRateLimitingInterface[reconcile.Request]
	limiter = workqueue.TypedRateLimiter[reconcile.Request]
)

// Options returns the options that every controller starts from.
func Options() controller.Options {
	return controller.Options{
		MaxConcurrentReconciles: Workers,
		RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](5*AtOnce, maxBackoff),
		NewQueue: func(name string, l limiter) Queue {
			return fairQueue{priorityqueue.New(name, func(o *priorityqueue.Opts[reconcile.Request]) { o.RateLimiter = l })}
		},
	}
}

// fairQueue serves objects in turn. controller-runtime gives a low priority to those of the first list, and each
// requeue inherits the priority, so that after a restart the healthy objects would starve behind the broken ones.
type fairQueue struct {
	priorityqueue.PriorityQueue[reconcile.Request]
}

func (q fairQueue) AddWithOpts(o priorityqueue.AddOpts, items ...reconcile.Request) {
	if o.After > AtOnce || o.RateLimited || ptr.Deref(o.Priority, 0) < 0 {
		o.Priority = nil
	}
	q.PriorityQueue.AddWithOpts(o, items...)
}

// AddUrgent puts objects ahead of the others, until they next have to wait.
func AddUrgent(q Queue, items ...reconcile.Request) {
	for _, item := range items {
		if fair, is := q.(fairQueue); is {
			fair.AddWithOpts(priorityqueue.AddOpts{Priority: new(1)}, item)
		} else {
			q.Add(item)
		}
	}
}

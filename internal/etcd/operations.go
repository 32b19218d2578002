package etcd

import (
	"context"
	"maps"
	"sync"
	"time"
)

// memory is how long the end of an operation is remembered.
const memory = 24 * time.Hour

// Operation is the last known state of a long-running background call.
type Operation struct {
	Running bool
	// Ended is when the last call finished, or zero if none has.
	Ended time.Time
	// Err is the error from the last call, if it failed.
	Err error
}

// Operations run calls that take minutes outside of the reconcile that starts them, one at a time per key, and remember
// the last result of each. That state is lost when the operator restarts, so a plan must also check whether the call
// had its intended effect.
type Operations struct {
	// Now is the clock.
	Now func() time.Time
	// Go runs a function in the background.
	Go func(func())
	// Ended is called with the cluster's key when an operation finishes.
	Ended func(cluster string)

	mu       sync.Mutex
	clusters map[string]map[string]Operation
}

// Start runs the call unless the cluster already has a running call with the same key, and reports whether it did.
func (o *Operations) Start(cluster, key string, call func(context.Context) error) bool {
	if !o.begin(cluster, key) {
		return false
	}
	o.Go(func() {
		err := call(context.Background())
		o.end(cluster, key, Operation{Ended: o.Now(), Err: err})
		o.Ended(cluster)
	})
	return true
}

// Of returns the last known state of an operation. It is safe to call on a nil receiver.
func (o *Operations) Of(cluster, key string) Operation {
	if o == nil {
		return Operation{}
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.clusters[cluster][key]
}

// Forget drops the state of a deleted cluster. Calls that are still running stop when their connection closes.
func (o *Operations) Forget(cluster string) {
	if o == nil {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	delete(o.clusters, cluster)
}

func (o *Operations) begin(cluster, key string) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.clusters[cluster][key].Running {
		return false
	}
	// Keys are UIDs of Pods, which come and go.
	maps.DeleteFunc(o.clusters[cluster], func(_ string, was Operation) bool {
		return !was.Running && o.Now().Sub(was.Ended) > memory
	})
	if o.clusters == nil {
		o.clusters = map[string]map[string]Operation{}
	}
	if o.clusters[cluster] == nil {
		o.clusters[cluster] = map[string]Operation{}
	}
	o.clusters[cluster][key] = Operation{Running: true}
	return true
}

func (o *Operations) end(cluster, key string, was Operation) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if _, known := o.clusters[cluster]; known {
		o.clusters[cluster][key] = was
	}
}

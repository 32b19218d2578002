package sim

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdmodel"
)

// operationTicks is how long a defragmentation or a compaction takes: meanwhile the member does not answer.
const operationTicks = 3

// operation is a long-running call of an operator. It continues while other things happen, even if the operator
// crashes.
type operation struct {
	by     *operator
	method etcdmodel.Method
	target etcd.Target
	// revision is the oldest that a compaction keeps.
	revision int64
	call     func() error
	ends     chan error
	// ended is closed when the operator's background work is done.
	ended chan struct{}
	left  int
}

// background runs an operator's background work up to its etcd call, which returns some ticks later. Only one of the
// two goroutines runs at a time, so that a schedule is reproducible. Work without an etcd call, such as a prefetch,
// finishes before the reconcile continues.
func (w *world) background(op *operator) func(func()) {
	return func(do func()) {
		op.calls = make(chan *operation)
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			do()
		}()
		select {
		case o := <-op.calls:
			o.by, o.ended, o.left = op, ended, operationTicks
			w.log("etcd begins to %s at %s", o.method, o.target.PodUID)
			w.checkOperation(o)
			w.operations = append(w.operations, o)
			w.occupy(o, true)
		case <-ended:
		}
	}
}

// begin hands the call to the world and waits for it to finish.
func (c exclusiveClient) begin(method etcdmodel.Method, revision int64, call func() error) error {
	o := &operation{method: method, target: c.target, revision: revision, call: call, ends: make(chan error)}
	c.e.op.calls <- o
	return <-o.ends
}

// advanceOperations advances the operations, and finishes those that are due.
func (w *world) advanceOperations() {
	var left []*operation
	for _, o := range w.operations {
		if o.left--; o.left > 0 {
			left = append(left, o)
			continue
		}
		w.occupy(o, false)
		w.end(o)
	}
	w.operations = left
}

func (w *world) end(o *operation) {
	o.ends <- o.call()
	<-o.ended
	w.seen.faults["etcd ends to "+string(o.method)]++
}

// endOperations finishes all operations at once.
func (w *world) endOperations() {
	for _, o := range w.operations {
		w.end(o)
	}
	w.operations = nil
}

// occupy makes a member unresponsive while it is defragmented.
func (w *world) occupy(o *operation, busy bool) {
	if o.method == etcdmodel.MethodDefragment {
		w.occupied[o.target.PodUID] = busy
		w.reachable(o.target.PodUID)
	}
}

// reachable passes on to the etcd model whether operators can reach the member in the Pod.
func (w *world) reachable(podUID string) {
	uid := types.UID(podUID)
	c := w.kube.containers[uid]
	w.etcd.Unreachable(podUID, w.hidden[uid] || w.occupied[podUID] || c != nil && (w.partitioned[c.node] || c.stuck != ""))
}

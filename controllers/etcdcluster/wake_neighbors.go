package etcdcluster

import (
	"maps"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// wakeInterval is the least time between two wakes for one node. It is longer than Kubernetes takes to notice a dead
	// node, so each failure causes one.
	wakeInterval = time.Minute
	// pendingWakes is how many nodes can wait for the controller's queue, which takes them at once.
	pendingWakes = 1024
)

// neighborWaker reconciles the other clusters on the node of a member that no one hears. In a large fleet they keep no
// connections, and would find their own members only at the next poll. A wake is no evidence: each cluster asks its own
// leader.
type neighborWaker struct {
	// nodes carries the nodes to the controller. Before start, or while it is full, wakes are dropped.
	nodes chan event.GenericEvent

	mu    sync.Mutex
	woken map[string]time.Time
}

// start returns the channel of the nodes whose clusters must be reconciled.
func (w *neighborWaker) start() <-chan event.GenericEvent {
	w.nodes, w.woken = make(chan event.GenericEvent, pendingWakes), map[string]time.Time{}
	return w.nodes
}

// wakeNeighborsOfUnheardMembers does nothing once Kubernetes has marked the Pod unready, which wakes them itself.
func (w *neighborWaker) wakeNeighborsOfUnheardMembers(c *state.Cluster) {
	for _, m := range c.Members {
		if m.Pod != nil && m.Pod.Ready && m.Unheard() {
			w.wakeIfDue(m.Pod.Node, c.Now)
		}
	}
}

func (w *neighborWaker) wakeIfDue(node string, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	maps.DeleteFunc(w.woken, func(_ string, at time.Time) bool { return now.Sub(at).Abs() >= wakeInterval })
	if _, recently := w.woken[node]; recently {
		return
	}
	select {
	case w.nodes <- event.GenericEvent{Object: &corev1.Node{Name: node}}:
		w.woken[node] = now
	default:
	}
}

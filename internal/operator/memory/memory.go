// Package memory holds what the operator remembers of clusters from one reconcile to the next. It is lost with the
// process, so no decision may need it to be safe.
package memory

import (
	"maps"
	"sync"
)

// PerCluster remembers one value for each cluster, by its key ("namespace/name"), until the cluster is forgotten. The
// zero value is ready for use, by several goroutines. Maps in it are replaced, never changed: others may read them.
type PerCluster[T any] struct {
	mu     sync.Mutex
	values map[string]T
}

// Of is what is remembered of the cluster; the zero value when nothing is.
func (p *PerCluster[T]) Of(cluster string) T {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.values[cluster]
}

// All is what is remembered of each cluster, by its key.
func (p *PerCluster[T]) All() map[string]T {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.values)
}

// Count is of how many clusters something is remembered.
func (p *PerCluster[T]) Count() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.values)
}

// Keep remembers the value in place of the former one.
func (p *PerCluster[T]) Keep(cluster string, value T) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.values == nil {
		p.values = map[string]T{}
	}
	p.values[cluster] = value
}

// Change replaces what is remembered of the cluster. It does nothing once the cluster is forgotten: what goes on in the
// background may end after that.
func (p *PerCluster[T]) Change(cluster string, change func(T) T) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if value, known := p.values[cluster]; known {
		p.values[cluster] = change(value)
	}
}

// Forget drops what is remembered of the cluster.
func (p *PerCluster[T]) Forget(cluster string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.values, cluster)
}

// Package memory holds the operator's per-cluster state between reconciles. It is lost on a restart, so the safety of a
// decision must never depend on it.
package memory

import (
	"maps"
	"sync"
)

// PerCluster stores one value per cluster key ("namespace/name") until Forget is called. The zero value is ready to use
// and safe for concurrent use. Replace stored maps instead of modifying them, because others may be reading them.
type PerCluster[T any] struct {
	mu     sync.Mutex
	values map[string]T
}

// Of returns the cluster's value, or the zero value if there is none.
func (p *PerCluster[T]) Of(cluster string) T {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.values[cluster]
}

// All returns the values of all clusters, by key.
func (p *PerCluster[T]) All() map[string]T {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.values)
}

// Count returns the number of clusters that have a value.
func (p *PerCluster[T]) Count() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.values)
}

// Keep stores the value, replacing the previous one.
func (p *PerCluster[T]) Keep(cluster string, value T) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.values == nil {
		p.values = map[string]T{}
	}
	p.values[cluster] = value
}

// Change updates the cluster's value. It does nothing after Forget, because background work may finish later.
func (p *PerCluster[T]) Change(cluster string, change func(T) T) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if value, known := p.values[cluster]; known {
		p.values[cluster] = change(value)
	}
}

// Forget drops the cluster's value.
func (p *PerCluster[T]) Forget(cluster string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.values, cluster)
}

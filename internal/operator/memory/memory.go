// Package memory holds the operator's per-cluster state between reconciles. It is lost on a restart, so the safety of a
// decision must never depend on it.
package memory

import (
	"maps"
	"sync"
)

// PerCluster is a PerObject that is keyed by EtcdCluster.
type PerCluster[T any] = PerObject[T]

// PerObject stores one value for each Kubernetes object, by its key ("namespace/name"), until it is forgotten. The zero
// value is ready for concurrent use. Replace the maps in it instead of changing them, because others may read them.
type PerObject[T any] struct {
	mu     sync.Mutex
	values map[string]T
}

// Of returns the stored value for the object, or the zero value if there is none.
func (p *PerObject[T]) Of(key string) T {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.values[key]
}

// All returns the stored values of all objects, by key.
func (p *PerObject[T]) All() map[string]T {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.values)
}

// Count returns the number of objects that have a stored value.
func (p *PerObject[T]) Count() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.values)
}

// Keep stores the value, replacing the previous one.
func (p *PerObject[T]) Keep(key string, value T) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.values == nil {
		p.values = map[string]T{}
	}
	p.values[key] = value
}

// Forget deletes the stored value for the object.
func (p *PerObject[T]) Forget(key string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.values, key)
}

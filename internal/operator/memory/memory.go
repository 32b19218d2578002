// Package memory holds the operator's per-cluster state between reconciles. It is lost on a restart, so the safety of a
// decision must never depend on it.
package memory

import (
	"maps"
	"sync"
)

// PerCluster is a PerObject whose keys are those of EtcdClusters.
type PerCluster[T any] = PerObject[T]

// PerObject stores one value for each Kubernetes object, by its key ("namespace/name"), until it is forgotten. The zero
// value is ready for concurrent use. Replace the maps in it instead of changing them, because others may read them.
type PerObject[T any] struct {
	mu     sync.Mutex
	values map[string]T
}

// Of is what is remembered of the object; the zero value when nothing is.
func (p *PerObject[T]) Of(key string) T {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.values[key]
}

// All is what is remembered of each object, by its key.
func (p *PerObject[T]) All() map[string]T {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.values)
}

// Count is of how many objects something is remembered.
func (p *PerObject[T]) Count() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.values)
}

// Keep remembers the value in place of the former one.
func (p *PerObject[T]) Keep(key string, value T) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.values == nil {
		p.values = map[string]T{}
	}
	p.values[key] = value
}

// Change replaces what is remembered of the object. It does nothing once the object is forgotten: what goes on in the
// background may end after that.
func (p *PerObject[T]) Change(key string, change func(T) T) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if value, known := p.values[key]; known {
		p.values[key] = change(value)
	}
}

// Forget drops what is remembered of the object.
func (p *PerObject[T]) Forget(key string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.values, key)
}

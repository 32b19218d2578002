package etcd

import (
	"context"
	"errors"
	"sync"
	"time"
)

const (
	// loadTimeout is long, because a throttled member needs seconds to produce its metrics.
	loadTimeout = 15 * time.Second
	// loadPatience is how long after the start of a request its caller waits.
	loadPatience = 300 * time.Millisecond
	// loadShelfLife is how long after the start of a request its result is kept for the next caller.
	loadShelfLife = 45 * time.Second
)

var errLoadPending = errors.New("the metrics have not arrived yet")

// LoadReader reads the load of members without waiting for the slow ones. The zero value is ready for concurrent use.
type LoadReader struct {
	// requests are those that no caller has collected, by address and member.
	requests sync.Map
}

type loadKey struct {
	address string
	member  uint64
}

type loadRequest struct {
	done chan struct{}
	load Load
	err  error
}

// Read is ReadLoad, but a request that takes long continues in the background. A later call returns its result, unless
// it gets a newer one in time.
func (r *LoadReader) Read(ctx context.Context, address string, member uint64) (Load, error) {
	key, late := loadKey{address, member}, &loadRequest{err: errLoadPending}
	if found, exists := r.requests.Load(key); exists {
		late, _ = found.(*loadRequest)
		select {
		case <-late.done:
		default:
			return Load{}, errLoadPending
		}
	}
	request := &loadRequest{done: make(chan struct{})}
	go func() {
		defer close(request.done)
		request.load, request.err = ReadLoad(context.WithoutCancel(ctx), address, member)
	}()
	select {
	case <-request.done:
		r.requests.Delete(key)
		return request.load, request.err
	case <-time.After(loadPatience):
		r.requests.Store(key, request)
		time.AfterFunc(loadShelfLife, func() { r.requests.CompareAndDelete(key, request) })
		return late.load, late.err
	}
}

package etcd

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/cluster/usage"
)

const (
	// loadTimeout is long, because a throttled member needs seconds to produce its metrics.
	loadTimeout = 15 * time.Second
	// loadPatience is how long a caller waits.
	loadPatience = 300 * time.Millisecond
	// loadShelfLife is how long a result is kept for the next caller.
	loadShelfLife = 20 * time.Second
)

var errLoadPending = errors.New("the metrics have not arrived yet")

// LoadReader reads the load of members without waiting for the slow ones. The zero value is ready for concurrent use.
type LoadReader struct {
	// requests are those that no caller has collected, by address and member.
	requests sync.Map
}

type loadResult struct {
	load usage.Load
	err  error
}

// Read is ReadLoad, but a request that takes long continues in the background, and a later call returns its result.
func (r *LoadReader) Read(ctx context.Context, address string, member uint64) (usage.Load, error) {
	key := fmt.Sprint(member, "@", address)
	request, pending := r.requests.LoadOrStore(key, make(chan loadResult, 1))
	results, _ := request.(chan loadResult)
	if !pending {
		go func() {
			load, err := ReadLoad(context.WithoutCancel(ctx), address, member)
			results <- loadResult{load, err}
			time.AfterFunc(loadShelfLife, func() { r.requests.CompareAndDelete(key, request) })
		}()
	}
	select {
	case result := <-results:
		r.requests.Delete(key)
		return result.load, result.err
	case <-time.After(loadPatience):
		return usage.Load{}, errLoadPending
	}
}

package archive

import (
	"context"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// maxLeases bounds what is remembered: etcd never gives an ID again.
const maxLeases = 10_000

// leases remember for how long each was granted.
type leases struct {
	client *clientv3.Client
	mu     sync.Mutex
	known  map[int64]int64
}

// granted returns the TTL that a lease was granted with, or 0 if it has already expired. A revision that etcd sent is
// recorded either way.
func (l *leases) granted(ctx context.Context, lease int64) int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	if seconds, known := l.known[lease]; known {
		return seconds
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	r, err := l.client.TimeToLive(ctx, clientv3.LeaseID(lease))
	if err != nil || r.GrantedTTL <= 0 {
		return 0
	}
	if len(l.known) >= maxLeases {
		clear(l.known)
	}
	l.known[lease] = r.GrantedTTL
	return r.GrantedTTL
}

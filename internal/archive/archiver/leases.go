package archiver

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/etcd"
)

const (
	// maxLeases bounds the cache, which would otherwise grow forever because etcd never reuses a lease ID.
	maxLeases = 10_000
	// leaseWait is how long the log waits for the TTL of a lease. A follower forwards that request to the leader over a
	// new connection, so it can fail for as long as DNS caches an old address, while writes succeed (etcd
	// server/etcdserver/v3_server.go, leaseTimeToLive).
	leaseWait = 500 * time.Millisecond
)

// leases caches the TTL that each lease was granted with.
type leases struct {
	client clientv3.Lease
	// confirm, if set, rejects a member outside the majority, which reports newer leases as expired.
	confirm func(context.Context, *pb.ResponseHeader) error
	mu      sync.Mutex
	known   map[int64]int64
	// unanswered are the leases whose TTL did not arrive in time, and late are the TTLs that have arrived since.
	unanswered map[int64]bool
	late       map[int64]int64
}

func newLeases(client clientv3.Lease) *leases {
	return &leases{client: client, known: map[int64]int64{}, unanswered: map[int64]bool{}, late: map[int64]int64{}}
}

// grantedTTL returns the TTL that a lease was granted with, or 0 if it has expired or etcd does not answer in time. A
// revision that etcd sent is recorded either way. After one slow answer, it waits for no other until all have arrived.
func (l *leases) grantedTTL(ctx context.Context, lease int64) int64 {
	l.mu.Lock()
	seconds, known := l.known[lease]
	slow := len(l.unanswered) > 0
	l.mu.Unlock()
	if known {
		return seconds
	}
	if !slow {
		if seconds, err := l.requestTTL(ctx, lease, leaseWait); err == nil {
			return seconds
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.unanswered) < maxLeases {
		l.unanswered[lease] = true
	}
	return 0
}

// requestTTL requests the TTL that a lease was granted with, and remembers it. It is 0 if the lease has expired.
func (l *leases) requestTTL(ctx context.Context, lease int64, limit time.Duration) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	r, err := l.client.TimeToLive(ctx, clientv3.LeaseID(lease))
	if err == nil && r.GrantedTTL <= 0 && l.confirm != nil {
		err = l.confirm(ctx, r.ResponseHeader)
	}
	if err != nil {
		return 0, fmt.Errorf("ask etcd for the TTL of lease %x: %w", lease, err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if r.GrantedTTL > 0 {
		if len(l.known) >= maxLeases {
			clear(l.known)
		}
		l.known[lease] = r.GrantedTTL
	}
	return max(0, r.GrantedTTL), nil
}

// runRetries requests the missing TTLs until the context is canceled.
func (l *leases) runRetries(ctx context.Context) {
	for ctx.Err() == nil {
		if !l.retryMissing(ctx) {
			etcd.Sleep(ctx, leaseWait)
		}
	}
}

// retryMissing requests the TTLs that are missing now. It reports whether there were any, and all of them arrived.
func (l *leases) retryMissing(ctx context.Context) bool {
	l.mu.Lock()
	missing := slices.Collect(maps.Keys(l.unanswered))
	l.mu.Unlock()
	for _, lease := range missing {
		seconds, err := l.requestTTL(ctx, lease, askTimeout)
		if err != nil {
			return false
		}
		l.mu.Lock()
		delete(l.unanswered, lease)
		if seconds > 0 {
			l.late[lease] = seconds
		}
		l.mu.Unlock()
	}
	return len(missing) > 0
}

// writeLate adds the TTLs that arrived after their leases were first recorded.
func (l *leases) writeLate(w *archive.SegmentWriter) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for lease, seconds := range l.late {
		if err := w.AddLease(lease, seconds); err != nil {
			return err
		}
	}
	clear(l.late)
	return nil
}

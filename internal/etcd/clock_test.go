package etcd

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"google.golang.org/grpc/test/bufconn"
)

// inMemory is a network without latency. Waiting on a real network would block the fake clock.
type inMemory struct {
	listener atomic.Pointer[bufconn.Listener]
}

func (m *inMemory) listen() net.Listener {
	l := bufconn.Listen(1 << 20)
	m.listener.Store(l)
	return l
}

// connect is refused while nothing listens.
func (m *inMemory) connect(ctx context.Context, _, _ string) (net.Conn, error) {
	return m.listener.Load().DialContext(ctx)
}

// withFakeClock runs a test with a server and a pool. The clock advances only when all goroutines are blocked, so
// machine load has no effect.
func withFakeClock(t *testing.T, s *server, test func(*testing.T, *Pool)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		s.memory = &inMemory{}
		startServer(t, s)
		test(t, poolOver(t, s.memory))
	})
}

func poolOver(t *testing.T, network *inMemory) *Pool {
	t.Helper()
	pool := NewPool(PoolOptions{})
	pool.connect = network.connect
	t.Cleanup(pool.Close)
	return pool
}

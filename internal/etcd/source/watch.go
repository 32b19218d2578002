package source

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/connectivity"

	"github.com/quorate/quorate/internal/etcd"
)

const (
	// revisionPoll is how often a watched member is asked for its revision.
	revisionPoll = 200 * time.Millisecond
	// A stream can break while its member keeps running, so one more attempt to connect precedes the verdict. Clients
	// are waiting by then, and a deleted Pod's address swallows packets: hence its short timeout.
	confirmDelay   = 20 * time.Millisecond
	confirmTimeout = 300 * time.Millisecond
	// silentPoll is how often a URL without a stream is dialed.
	silentPoll = 500 * time.Millisecond
)

// client implements Client. Only its watches keep a connection.
type client struct {
	wake   func(cluster string)
	tokens tokenCache

	mu      sync.Mutex
	watches map[watchKey]*watch
}

type watchKey struct {
	cluster, url string
	id           uint64
}

// watch follows one URL. The mutex of client guards access and presence.
type watch struct {
	access   Access
	presence Presence
	stop     context.CancelFunc
	// tried is closed after the first attempt to connect.
	tried chan struct{}
}

// NewClient returns the client for real sources. It calls wake when a watched URL starts or stops answering.
func NewClient(wake func(cluster string)) Client {
	return &client{wake: wake, watches: map[watchKey]*watch{}}
}

// Ask implements Client.
func (cl *client) Ask(ctx context.Context, a Access, id uint64) (Answer, error) {
	a.tokens = &cl.tokens
	a.limited = true
	c, answer, err := Open(ctx, a, id)
	if err != nil {
		return Answer{}, err
	}
	c.Close()
	return answer, nil
}

// Lift implements Client.
func (*client) Lift(ctx context.Context, a Access, id, fence uint64) error {
	a.limited = true
	c, err := tryEach(ctx, a, id, func(c *Conn) error {
		return c.changeFence(ctx, "lift the fence", etcdserverpb.AlarmRequest_DEACTIVATE, fence)
	})
	if err == nil {
		c.Close()
	}
	return err
}

// Watch implements Client.
func (cl *client) Watch(ctx context.Context, cluster string, a Access, id uint64) []Presence {
	a.limited = true
	var found []Presence
	for _, w := range cl.retain(cluster, a, id) {
		select {
		case <-w.tried:
		case <-ctx.Done():
		}
		cl.mu.Lock()
		found = append(found, w.presence)
		cl.mu.Unlock()
	}
	return found
}

// Forget implements Client.
func (cl *client) Forget(cluster string) { cl.retain(cluster, Access{}, 0) }

// retain returns a watch for each URL, and stops the cluster's other watches.
func (cl *client) retain(cluster string, a Access, id uint64) []*watch {
	cl.mu.Lock()
	defer cl.mu.Unlock()
	for key, w := range cl.watches {
		if key.cluster == cluster && (key.id != id || !slices.Contains(a.URLs, key.url)) {
			w.stop()
			delete(cl.watches, key)
		}
	}
	var watches []*watch
	for _, address := range a.URLs {
		key := watchKey{cluster, address, id}
		w := cl.watches[key]
		if w == nil {
			ctx, stop := context.WithCancel(context.Background())
			// A URL that was not tried yet must not count as silent.
			w = &watch{presence: Presence{URL: address, Answers: true}, stop: stop, tried: make(chan struct{})}
			cl.watches[key] = w
			go cl.follow(ctx, key, w)
		}
		w.access, watches = a, append(watches, w)
	}
	return watches
}

// follow keeps a stream open, or tries to, until ctx is canceled.
func (cl *client) follow(ctx context.Context, key watchKey, w *watch) {
	tried := sync.OnceFunc(func() { close(w.tried) })
	defer tried()
	for delay, patience := time.Duration(0), etcd.StatusTimeout; etcd.Sleep(ctx, delay); {
		cl.mu.Lock()
		access := w.access
		cl.mu.Unlock()
		c, err := dial(ctx, access, key.url, key.id, patience)
		if ctx.Err() != nil && err != nil {
			return
		}
		if err != nil {
			cl.record(key, w, errors.Is(err, errUnidentified), nil)
			tried()
			delay, patience = silentPoll, etcd.StatusTimeout
			continue
		}
		cl.record(key, w, true, c.first)
		tried()
		cl.followStream(ctx, key, w, c)
		delay, patience = confirmDelay, confirmTimeout
	}
}

// followStream records what the member shows until its stream ends.
func (cl *client) followStream(ctx context.Context, key watchKey, w *watch, c *Conn) {
	streaming, ended := context.WithCancel(ctx)
	stopping := make(chan bool, 1)
	go func() {
		refuses := c.awaitRefusal(streaming)
		if refuses {
			cl.mu.Lock()
			w.presence.Stopping = true
			cl.mu.Unlock()
			cl.wake(key.cluster)
		}
		stopping <- refuses
	}()
	c.hold(ctx, func(header *etcdserverpb.ResponseHeader) { cl.record(key, w, true, header) })
	ended()
	if <-stopping { // another attempt to connect would prove nothing
		cl.record(key, w, false, nil)
	}
}

// record updates the presence. header is nil unless the source itself responded.
func (cl *client) record(key watchKey, w *watch, answers bool, header *etcdserverpb.ResponseHeader) {
	cl.mu.Lock()
	old := w.presence
	now := Presence{
		URL: key.url, Answers: answers, Proven: old.Proven || header != nil,
		Unidentified: answers && header == nil, Stopping: old.Stopping && header != nil,
		Revision: max(old.Revision, header.GetRevision()),
	}
	w.presence = now
	cl.mu.Unlock()
	old.Revision = now.Revision
	if now != old {
		cl.wake(key.cluster)
	}
}

// hold passes on the member's headers until its stream ends or ctx is canceled, and then closes the connection.
func (c *Conn) hold(ctx context.Context, seen func(*etcdserverpb.ResponseHeader)) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		defer c.Close()
		for etcd.Sleep(ctx, revisionPoll) {
			c.requestHeader()
		}
	}()
	for {
		response, err := c.stream.Recv()
		if err != nil {
			return
		}
		seen(response.Header)
	}
}

// awaitRefusal reports whether the server has begun to stop before ctx was canceled. A stopping etcd sends GOAWAY. A
// proxy may do that at any time, so a new connection must fail too.
func (c *Conn) awaitRefusal(ctx context.Context) bool {
	c.conn.WaitForStateChange(ctx, connectivity.Ready)
	for delay := time.Duration(0); etcd.Sleep(ctx, delay); delay = revisionPoll {
		dialing, cancel := context.WithTimeout(ctx, confirmTimeout)
		conn, err := c.access.dial(dialing, "tcp", c.url.Host)
		cancel()
		if err != nil {
			return ctx.Err() == nil
		}
		_ = conn.Close() // nothing was written
	}
	return false
}

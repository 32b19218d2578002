package etcd

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/connectivity"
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

// sources implements Sources. Only its watches keep a connection.
type sources struct {
	wake   func(cluster string)
	tokens sourceTokens

	mu      sync.Mutex
	watches map[sourceKey]*sourceWatch
}

type sourceKey struct {
	cluster, url string
	id           uint64
}

// sourceWatch follows one URL. The mutex of sources guards access and presence.
type sourceWatch struct {
	access   SourceAccess
	presence Presence
	stop     context.CancelFunc
	// tried is closed after the first attempt to connect.
	tried chan struct{}
}

// NewSources returns the client for real sources. It calls wake when a watched URL starts or stops answering.
func NewSources(wake func(cluster string)) Sources {
	return &sources{wake: wake, watches: map[sourceKey]*sourceWatch{}}
}

// Ask implements Sources.
func (s *sources) Ask(ctx context.Context, a SourceAccess, id uint64) (SourceAnswer, error) {
	a.tokens = &s.tokens
	c, answer, err := OpenSource(ctx, a, id)
	if err != nil {
		return SourceAnswer{}, err
	}
	c.Close()
	return answer, nil
}

// Lift implements Sources.
func (*sources) Lift(ctx context.Context, a SourceAccess, id, fence uint64) error {
	c, err := trySource(ctx, a, id, func(c *SourceConn) error {
		return c.changeFence(ctx, "lift the fence", etcdserverpb.AlarmRequest_DEACTIVATE, fence)
	})
	if err == nil {
		c.Close()
	}
	return err
}

// Watch implements Sources.
func (s *sources) Watch(ctx context.Context, cluster string, a SourceAccess, id uint64) []Presence {
	var found []Presence
	for _, w := range s.retain(cluster, a, id) {
		select {
		case <-w.tried:
		case <-ctx.Done():
		}
		s.mu.Lock()
		found = append(found, w.presence)
		s.mu.Unlock()
	}
	return found
}

// Forget implements Sources.
func (s *sources) Forget(cluster string) { s.retain(cluster, SourceAccess{}, 0) }

// retain returns a watch for each URL, and stops the cluster's other watches.
func (s *sources) retain(cluster string, a SourceAccess, id uint64) []*sourceWatch {
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, w := range s.watches {
		if key.cluster == cluster && (key.id != id || !slices.Contains(a.URLs, key.url)) {
			w.stop()
			delete(s.watches, key)
		}
	}
	var watches []*sourceWatch
	for _, address := range a.URLs {
		key := sourceKey{cluster, address, id}
		w := s.watches[key]
		if w == nil {
			ctx, stop := context.WithCancel(context.Background())
			// A URL that was not tried yet must not count as silent.
			w = &sourceWatch{presence: Presence{URL: address, Answers: true}, stop: stop, tried: make(chan struct{})}
			s.watches[key] = w
			go s.follow(ctx, key, w)
		}
		w.access, watches = a, append(watches, w)
	}
	return watches
}

// follow keeps a stream open, or tries to, until ctx is canceled.
func (s *sources) follow(ctx context.Context, key sourceKey, w *sourceWatch) {
	tried := sync.OnceFunc(func() { close(w.tried) })
	defer tried()
	for delay, patience := time.Duration(0), statusTimeout; wait(ctx, delay); {
		s.mu.Lock()
		access := w.access
		s.mu.Unlock()
		c, err := dialSource(ctx, access, key.url, key.id, patience)
		if ctx.Err() != nil && err != nil {
			return
		}
		if err != nil {
			s.record(key, w, errors.Is(err, errUnidentified), nil)
			tried()
			delay, patience = silentPoll, statusTimeout
			continue
		}
		s.record(key, w, true, c.first)
		tried()
		s.followStream(ctx, key, w, c)
		delay, patience = confirmDelay, confirmTimeout
	}
}

// followStream records what the member shows until its stream ends.
func (s *sources) followStream(ctx context.Context, key sourceKey, w *sourceWatch, c *SourceConn) {
	streaming, ended := context.WithCancel(ctx)
	stopping := make(chan bool, 1)
	go func() {
		refuses := c.awaitRefusal(streaming)
		if refuses {
			s.mu.Lock()
			w.presence.Stopping = true
			s.mu.Unlock()
			s.wake(key.cluster)
		}
		stopping <- refuses
	}()
	c.hold(ctx, func(header *etcdserverpb.ResponseHeader) { s.record(key, w, true, header) })
	ended()
	if <-stopping { // another attempt to connect would prove nothing
		s.record(key, w, false, nil)
	}
}

// record updates the presence. header is nil unless the source itself responded.
func (s *sources) record(key sourceKey, w *sourceWatch, answers bool, header *etcdserverpb.ResponseHeader) {
	s.mu.Lock()
	old := w.presence
	now := Presence{
		URL: key.url, Answers: answers, Proven: old.Proven || header != nil,
		Unidentified: answers && header == nil, Stopping: old.Stopping && header != nil,
		Revision: max(old.Revision, header.GetRevision()),
	}
	w.presence = now
	s.mu.Unlock()
	if old.Revision = now.Revision; now != old {
		s.wake(key.cluster)
	}
}

// hold passes on the member's headers until its stream ends or ctx is canceled, and then closes the connection.
func (c *SourceConn) hold(ctx context.Context, seen func(*etcdserverpb.ResponseHeader)) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		defer c.Close()
		for wait(ctx, revisionPoll) {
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
func (c *SourceConn) awaitRefusal(ctx context.Context) bool {
	c.conn.WaitForStateChange(ctx, connectivity.Ready)
	for delay := time.Duration(0); wait(ctx, delay); delay = revisionPoll {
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

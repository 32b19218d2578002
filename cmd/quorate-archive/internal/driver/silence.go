package driver

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// silenceLimit is how long a store may neither take nor send a byte. A whole transfer has no limit. Tests shorten it.
var silenceLimit = time.Minute

// slowestByte extends that limit for each byte that an upload has handed over. The kernel, a mesh or a proxy takes
// megabytes at once, and we cannot see them move on. It allows for an uplink of 32 KiB/s.
var slowestByte = time.Second / (32 << 10)

// errSilent is a network error, so that the status gives the advice for an unreachable store.
var errSilent = &net.OpError{Op: "read", Net: "tcp", Err: errors.New("the store has stopped responding")}

// watchdog cancels a request when its timer fires. The timer runs only while the store is the one to act.
type watchdog struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	timer  *time.Timer
	limit  time.Duration
	// perByte is as slowestByte.
	perByte time.Duration
	// answered means that the response has begun. net/http may still read the request's body then.
	answered atomic.Bool
	// reading is held while that body is read, and sent counts its bytes.
	reading sync.Mutex
	sent    int64
}

// sendWatched sends a request that fails with errSilent if it, or a read of its response, makes no progress.
func sendWatched(next http.RoundTripper, request *http.Request, limit, perByte time.Duration) (*http.Response, error) {
	w := &watchdog{limit: limit, perByte: perByte}
	w.ctx, w.cancel = context.WithCancelCause(request.Context())
	w.timer = time.AfterFunc(limit, func() { w.cancel(errSilent) })
	watched := request.WithContext(w.ctx)
	if hasBody(request) {
		watched.Body = watchedUpload{request.Body, w}
		watched.GetBody = func() (io.ReadCloser, error) { // for a reused connection that turns out to be closed
			w.resetSent()
			body, err := request.GetBody()
			return watchedUpload{body, w}, err
		}
	}
	response, err := next.RoundTrip(watched)
	w.answered.Store(true)
	w.timer.Stop()
	if err != nil {
		defer w.endRequest()
		return nil, w.explain(err)
	}
	response.Body = watchedResponse{response.Body, w}
	return response, nil
}

// resetSent forgets the bytes of an earlier attempt, which are no longer in transit.
func (w *watchdog) resetSent() {
	w.reading.Lock()
	defer w.reading.Unlock()
	w.sent = 0
}

// endRequest lets nothing read the request's body anymore. Azure's client rewinds the same one for the next attempt.
func (w *watchdog) endRequest() {
	w.reading.Lock()
	defer w.reading.Unlock()
	w.cancel(nil)
}

// explain replaces the error of a request that the watchdog canceled.
func (w *watchdog) explain(err error) error {
	if errors.Is(context.Cause(w.ctx), errSilent) {
		return errSilent
	}
	return err
}

// watchedUpload counts each read as progress: net/http asks for more once the connection has taken the last.
type watchedUpload struct {
	io.ReadCloser
	watchdog *watchdog
}

func (u watchedUpload) Read(b []byte) (int, error) {
	u.watchdog.reading.Lock()
	defer u.watchdog.reading.Unlock()
	if err := u.watchdog.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := u.ReadCloser.Read(b)
	u.watchdog.sent += int64(n)
	if !u.watchdog.answered.Load() {
		inTransit := time.Duration(u.watchdog.sent) * u.watchdog.perByte
		u.watchdog.timer.Reset(u.watchdog.limit + inTransit)
	}
	return n, err
}

// watchedResponse does not count the time between reads, in which a restore may wait for its disk.
type watchedResponse struct {
	io.ReadCloser
	watchdog *watchdog
}

func (r watchedResponse) Read(b []byte) (int, error) {
	r.watchdog.timer.Reset(r.watchdog.limit)
	n, err := r.ReadCloser.Read(b)
	r.watchdog.timer.Stop()
	if err != nil && !errors.Is(err, io.EOF) {
		err = r.watchdog.explain(err)
	}
	return n, err
}

func (r watchedResponse) Close() error {
	defer r.watchdog.endRequest()
	return r.ReadCloser.Close()
}

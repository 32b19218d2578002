package driver

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptrace"
	"runtime"
	"sync/atomic"
	"time"
)

// maxAnswer bounds a response that is not an object. The largest are Azure's listings, with about 5 MB.
const maxAnswer = 64 << 20

// transport is below the client of each provider, so that all of them treat a busy or silent store alike. It waits
// while the store throttles, and ends a request that makes no progress.
type transport struct {
	next             http.RoundTripper
	silence, perByte time.Duration
	// resends is how often a request is sent again after its connection broke or went silent. It is 0 for a client that
	// does so by itself.
	resends  int
	throttle throttle
}

func newTransport(next http.RoundTripper, resends int) *transport {
	return &transport{next: next, silence: silenceLimit, perByte: slowestByte, resends: resends}
}

// RoundTrip may send a request several times. That is safe because objects are written once, under unique names.
func (t *transport) RoundTrip(request *http.Request) (*http.Response, error) {
	request, err := makeRepeatable(request)
	if err != nil {
		return nil, err
	}
	began := time.Now()
	resends := t.resends
	for {
		var connected atomic.Bool
		attempt := request
		if resends > 0 {
			attempt = noteConnection(request, &connected)
		}
		response, answer, err := t.send(attempt)
		var pause time.Duration
		switch {
		case err == nil:
			noteThrottling(request.Context(), response, answer)
			pause = t.throttle.choosePause(response, answer, began, time.Now())
		case connected.Load(): // a refused connection or a wrong certificate is a lasting error
			resends--
			pause = shortestPause
		}
		if pause == 0 {
			return response, err
		}
		if err := sleep(request.Context(), pause); err != nil {
			return nil, err
		}
		if request, err = rewind(request); err != nil {
			return nil, err
		}
	}
}

// noteConnection returns a request that records whether it got a connection.
func noteConnection(request *http.Request, connected *atomic.Bool) *http.Request {
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }}
	return request.WithContext(httptrace.WithClientTrace(request.Context(), trace))
}

// send makes one attempt. It reads the answer unless that is an object, so that a listing which breaks off fails like
// a request, and is repeated.
func (t *transport) send(request *http.Request) (_ *http.Response, answer []byte, _ error) {
	response, err := sendWatched(t.next, request, t.silence, t.perByte)
	if err != nil {
		return nil, nil, err
	}
	if isDownload(request.Context()) && response.StatusCode < http.StatusMultipleChoices {
		return response, nil, nil
	}
	answer, err = io.ReadAll(io.LimitReader(response.Body, maxAnswer))
	_ = response.Body.Close() // it was only read
	if err != nil {
		return nil, nil, err
	}
	response.Body = io.NopCloser(bytes.NewReader(answer))
	return response, answer, nil
}

func hasBody(request *http.Request) bool { return request.Body != nil && request.Body != http.NoBody }

// makeRepeatable keeps a body in memory if the client cannot provide it again. No request has more than one part.
// Invariant: a repeated upload sends the whole content, because a truncated object would never be replaced.
func makeRepeatable(request *http.Request) (*http.Request, error) {
	if !hasBody(request) || request.GetBody != nil {
		return request, nil
	}
	if request.ContentLength >= partBytes {
		runtime.GC() // otherwise the copies of earlier parts add up to more than a small Pod's memory limit
	}
	var content bytes.Buffer
	content.Grow(int(max(request.ContentLength, 0)) + bytes.MinRead)
	_, err := content.ReadFrom(request.Body)
	if err = errors.Join(err, request.Body.Close()); err != nil {
		return nil, err
	}
	repeatable := *request
	repeatable.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(content.Bytes())), nil }
	return rewind(&repeatable)
}

// rewind returns a copy of the request whose body is at its start.
func rewind(request *http.Request) (*http.Request, error) {
	if !hasBody(request) {
		return request, nil
	}
	body, err := request.GetBody()
	again := *request
	again.Body = body
	return &again, err
}

func sleep(ctx context.Context, pause time.Duration) error {
	select {
	case <-time.After(pause):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

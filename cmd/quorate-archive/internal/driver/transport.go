package driver

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"net/http"
	"runtime"
	"time"

	"github.com/quorate/quorate/internal/etcd"
)

// maxAnswer bounds a response that is not an object. The largest are Azure's listings, with about 5 MB.
const maxAnswer = 64 << 20

// transport is below the client of each provider, so that all of them treat a busy or silent store alike. It waits
// while the store throttles, and ends a request that makes no progress.
type transport struct {
	next             http.RoundTripper
	silence, perByte time.Duration
	// resends means that the client makes only one attempt, so the transport also repeats a request that fails.
	resends  bool
	throttle throttle
}

func newTransport(next http.RoundTripper, resends bool) *transport {
	return &transport{next: next, silence: silenceLimit, perByte: slowestByte, resends: resends}
}

// RoundTrip may send a request several times. That is safe because objects are written once, under unique names.
func (t *transport) RoundTrip(request *http.Request) (*http.Response, error) {
	request, err := makeRepeatable(request)
	if err != nil {
		return nil, err
	}
	ctx := request.Context()
	var firstResponse time.Time
	var failures int
	for {
		response, answer, err := t.send(request)
		var pause time.Duration
		if err == nil {
			firstResponse = cmp.Or(firstResponse, time.Now())
			noteThrottling(ctx, response, answer)
			pause = t.throttle.choosePause(ctx, response, answer, firstResponse)
		}
		if pause == 0 && t.resends {
			failures++
			pause = chooseResendPause(response, err, failures)
		}
		if pause == 0 {
			return response, err
		}
		if !etcd.Sleep(ctx, pause) {
			return nil, ctx.Err()
		}
		if request, err = rewind(request); err != nil {
			return nil, err
		}
	}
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

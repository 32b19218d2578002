package driver

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/internal/etcd"
)

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// exchange returns the status of a request, and how long it took on the virtual clock.
func exchange(t *testing.T, through *transport) (int, time.Duration) {
	began := time.Now()
	response, err := through.RoundTrip(httptest.NewRequestWithContext(t.Context(), http.MethodPut, "/", strings.NewReader("whole")))
	if err != nil {
		t.Fatal(err)
	}
	if err := response.Body.Close(); err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, time.Since(began)
}

func TestTransport_Throttling(t *testing.T) {
	t.Parallel()
	const slowDown, forever = "<Error><Code>SlowDown</Code></Error>", time.Hour
	for name, tt := range map[string]struct {
		answer, retryAfter string
		// idle is the time since the store last served a request, and lasts is for how long it answers 503.
		idle, lasts time.Duration
		want        int
		least, most time.Duration
	}{
		"a limit for each minute":   {answer: slowDown, idle: forever, lasts: time.Minute, want: 200, least: time.Minute, most: 70 * time.Second},
		"it says how long to wait":  {answer: slowDown, retryAfter: "7", lasts: time.Second, want: 200, least: 7 * time.Second, most: 8 * time.Second},
		"MinIO is full briefly":     {answer: slowDown, retryAfter: "60", lasts: time.Millisecond, want: 200, most: time.Second},
		"MinIO is full for a while": {answer: slowDown, retryAfter: "60", lasts: 5 * time.Second, want: 200, least: 5 * time.Second, most: 12 * time.Second},
		"its minute is true":        {answer: slowDown, retryAfter: "60", lasts: time.Minute, want: 200, least: time.Minute, most: time.Minute},
		"it asks for too long":      {answer: slowDown, retryAfter: "600", lasts: forever, want: 503},
		"it never serves again":     {answer: slowDown, lasts: forever, want: 503, least: 80 * time.Second, most: throttlePatience},
		"a proxy with a limit":      {lasts: time.Second, want: 200, least: time.Second, most: 2 * time.Second},
		"a proxy whose store fails": {lasts: forever, want: 503, least: busyPatience, most: 2 * busyPatience},
		"a proxy without its store": {idle: 10 * time.Second, lasts: forever, want: 503},
		"MinIO loses its quorum":    {answer: "<Code>SlowDownWrite</Code>", retryAfter: "60", lasts: forever, want: 503, least: busyPatience, most: 3 * busyPatience},
		"MinIO has lost its quorum": {answer: "<Code>SlowDownWrite</Code>", idle: 10 * time.Second, lasts: forever, want: 503},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var until time.Time
				through := &transport{silence: time.Minute, next: roundTripper(func(r *http.Request) (*http.Response, error) {
					if content, err := io.ReadAll(r.Body); err != nil || string(content) != "whole" {
						t.Errorf("an attempt sends %q, %v", content, err)
					}
					w := httptest.NewRecorder()
					if time.Now().Before(until) {
						w.Header().Set("Retry-After", tt.retryAfter)
						http.Error(w, tt.answer, http.StatusServiceUnavailable)
					}
					return w.Result(), nil
				})}
				for range 2 { // a relapse gets the same patience
					until = time.Time{}
					exchange(t, through)
					time.Sleep(tt.idle)
					until = time.Now().Add(tt.lasts)
					status, took := exchange(t, through)
					if status != tt.want || took < tt.least || took > tt.most {
						t.Errorf("got %d after %s, want %d after %s to %s", status, took, tt.want, tt.least, tt.most)
					}
					if tt.retryAfter != "" {
						continue
					}
					if _, again := exchange(t, through); again > 2*longestPause {
						t.Errorf("the client's own retry waits another %s", again)
					}
				}
			})
		})
	}
}

// A buffer takes the whole upload at once, and the store answers when the last byte has arrived.
func TestTransport_WaitsForBufferedUpload(t *testing.T) {
	for name, tt := range map[string]struct {
		size    int
		arrives time.Duration
		want    error
	}{
		"a part on a slow uplink": {size: partBytes, arrives: 9 * time.Minute},
		"an unanswered part":      {size: partBytes, arrives: 10 * time.Minute, want: errSilent},
		"an unanswered segment":   {size: 100 << 10, arrives: 65 * time.Second, want: errSilent},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				if err := uploadToBuffer(t, make([]byte, tt.size), tt.arrives); !errors.Is(err, tt.want) {
					t.Errorf("the error is %v, want %v", err, tt.want)
				}
			})
		})
	}
}

// uploadToBuffer sends content that can be read only once, as the S3 client does.
func uploadToBuffer(t *testing.T, content []byte, arrives time.Duration) error {
	through := newTransport(roundTripper(func(r *http.Request) (*http.Response, error) {
		if _, err := io.Copy(io.Discard, r.Body); err != nil {
			return nil, err
		}
		return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, sleep(r.Context(), arrives)
	}), false)
	response, err := through.RoundTrip(httptest.NewRequestWithContext(t.Context(), http.MethodPut, "/", bytes.NewReader(content)))
	if err != nil {
		return err
	}
	return response.Body.Close()
}

func TestTransport_CopiesOfPartsDoNotAddUp(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	part := make([]byte, partBytes)
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	for range 5 {
		if err := uploadToBuffer(t, part, 0); err != nil {
			t.Fatal(err)
		}
	}
	runtime.ReadMemStats(&after)
	if after.HeapAlloc > before.HeapAlloc+3*partBytes {
		t.Errorf("the heap has grown from %d to %d MiB", before.HeapAlloc>>20, after.HeapAlloc>>20)
	}
}

// trickle yields one byte after each pause.
type trickle struct {
	ctx   context.Context
	pause time.Duration
	left  int
}

func (s *trickle) Read([]byte) (int, error) {
	if s.left == 0 {
		return 0, io.EOF
	}
	s.left--
	return 1, sleep(s.ctx, s.pause)
}

func TestTransport_LimitsOnlySilence(t *testing.T) {
	t.Parallel()
	const slow, silent = 50 * time.Second, 70 * time.Second
	for name, tt := range map[string]struct {
		upload, download, reader time.Duration
		want                     error
	}{
		"both directions are slow": {upload: slow, download: slow},
		"the reader is slow":       {reader: time.Hour},
		"the upload stalls":        {upload: silent, want: errSilent},
		"the download stalls":      {download: silent, want: errSilent},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				through := &transport{silence: time.Minute, next: roundTripper(func(r *http.Request) (*http.Response, error) {
					for err := error(nil); !errors.Is(err, io.EOF); _, err = r.Body.Read(make([]byte, 1)) {
						if err := sleep(r.Context(), tt.upload); err != nil {
							return nil, err
						}
					}
					return &http.Response{StatusCode: http.StatusOK, Request: r, Body: io.NopCloser(&trickle{r.Context(), tt.download, 10})}, nil
				})}
				ctx := context.WithValue(t.Context(), downloadKey{}, true)
				response, err := through.RoundTrip(httptest.NewRequestWithContext(ctx, http.MethodPut, "/", strings.NewReader("0123456789")))
				if err == nil {
					time.Sleep(tt.reader)
					_, err = io.ReadAll(response.Body)
					err = errors.Join(err, response.Request.Context().Err(), response.Body.Close())
				}
				if !errors.Is(err, tt.want) {
					t.Errorf("the error is %v, want %v", err, tt.want)
				}
			})
		})
	}
}

func sleep(ctx context.Context, pause time.Duration) error {
	etcd.Sleep(ctx, pause)
	return ctx.Err()
}

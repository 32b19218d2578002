package storetest

import (
	"bytes"
	"crypto/rand"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
)

// Opener opens a driver at an endpoint. If the store will be silent, it shortens the time that the driver waits.
type Opener func(t *testing.T, endpoint string, silent bool) store.Store

// SurvivesFaults tests that a driver finishes with exact data, whichever request a proxy in front of its server
// disturbs. Objects larger than part must use a multipart upload.
func SurvivesFaults(t *testing.T, server string, answers Answers, part int, open Opener) {
	t.Helper()
	// This comes first, because its large upload would slow down the server for the cases that time it.
	t.Run("one part is in flight", func(t *testing.T) { SendsOnePart(t, server, part, open) })
	large := make([]byte, part+1000)
	_, _ = rand.Read(large) // it returns no error
	var group sync.WaitGroup
	defer group.Wait() // the cases mostly wait, so they run at once
	for name, tt := range map[string]struct {
		fault  fault
		silent bool
		// brief leaves out the multipart upload, which a similar case has.
		brief bool
	}{
		"throttled":           {fault: throttle(answers.Throttled)},
		"full-briefly":        {fault: beFullBriefly},
		"status-408":          {fault: failOnce(http.StatusRequestTimeout), brief: true},
		"status-500":          {fault: failOnce(http.StatusInternalServerError)},
		"status-502":          {fault: failOnce(http.StatusBadGateway), brief: true},
		"status-503":          {fault: failOnce(http.StatusServiceUnavailable), brief: true},
		"status-504":          {fault: failOnce(http.StatusGatewayTimeout), brief: true},
		"unanswered":          {fault: leaveUnanswered, silent: true},
		"response-lost":       {fault: loseResponse},
		"download-breaks-off": {fault: sendHalf(false)},
		"download-stalls":     {fault: sendHalf(true), silent: true},
	} {
		p := startProxy(t, server)
		storage := store.Within(open(t, p.url, tt.silent), name)
		content := large
		if tt.brief {
			content = large[:1000]
		}
		group.Go(func() {
			t.Run(name, func(t *testing.T) { checkUnderFault(t, storage, p, tt.fault, content) })
		})
	}
	p := startProxy(t, server)
	storage := store.Within(open(t, p.url, false), "locked")
	t.Run("locked", func(t *testing.T) { checkLocked(t, storage, p, answers.Locked, large) })
}

// SendsOnePart tests that a driver neither sends nor buffers more parts while the store is slow to accept the first.
func SendsOnePart(t *testing.T, server string, part int, open Opener) {
	t.Helper()
	const parts, slowness = 3, 2 * time.Second
	p := startProxy(t, server)
	source := &countingReader{from: io.LimitReader(rand.Reader, int64(parts*part))}
	var sent, sentMeanwhile, readMeanwhile atomic.Int64
	p.inject(func(x exchange) bool {
		if x.r.ContentLength >= int64(part) && sent.Add(1) == 1 {
			time.Sleep(slowness)
			sentMeanwhile.Store(sent.Load())
			readMeanwhile.Store(source.read.Load())
		}
		return false
	})
	if err := open(t, p.url, false).Create(t.Context(), "slow/large", source); err != nil {
		t.Fatal(err)
	}
	if sent.Load() < parts {
		t.Fatalf("the proxy saw %d parts, want %d", sent.Load(), parts)
	}
	if sentMeanwhile.Load() != 1 || readMeanwhile.Load() >= int64(2*part) {
		t.Errorf("before the first part of %d bytes was accepted, %d parts were sent and %d bytes were read", part,
			sentMeanwhile.Load(), readMeanwhile.Load())
	}
}

type countingReader struct {
	from io.Reader
	read atomic.Int64
}

func (c *countingReader) Read(b []byte) (int, error) {
	n, err := c.from.Read(b)
	c.read.Add(int64(n))
	return n, err
}

func checkUnderFault(t *testing.T, storage store.Store, p *proxy, f fault, large []byte) {
	t.Helper()
	for name, content := range map[string][]byte{"small": []byte("a segment"), "large": large} {
		p.inject(f)
		once := struct{ io.Reader }{bytes.NewReader(content)} // as an encrypted upload is
		if err := storage.Create(t.Context(), name, once); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := mustRead(t, storage, name); !bytes.Equal(got, content) {
			t.Errorf("%s has %d bytes, want %d, and the same", name, len(got), len(content))
		}
	}
	if err := storage.Delete(t.Context(), "small"); err != nil {
		t.Error(err)
	}
	got, err := storage.List(t.Context(), "", nil)
	if want := []store.Object{{Name: "large", Size: int64(len(large))}}; err != nil || !slices.Equal(got, want) {
		t.Errorf("the listing has %v, %v, want %v", got, err, want)
	}
	if p.countInjected() < 3 {
		t.Errorf("only %d requests got the fault", p.countInjected())
	}
}

func checkLocked(t *testing.T, storage store.Store, p *proxy, locked Answer, large []byte) {
	t.Helper()
	for name, content := range map[string][]byte{"small": []byte("a segment"), "large": large} {
		p.inject(nil)
		mustCreate(t, storage, name+"-1", content)
		p.inject(refuse(locked, http.MethodPut, http.MethodPost))
		mustCreate(t, storage, name+"-1", content)
		err := storage.Create(t.Context(), name, bytes.NewReader(content)) // only a longer name exists
		if err == nil || !strings.Contains(err.Error(), locked.Code) {
			t.Errorf("%s was never stored, and the error is %v", name, err)
		}
		p.inject(refuse(locked, http.MethodPut, http.MethodPost, http.MethodGet, http.MethodHead))
		if err := storage.Create(t.Context(), name+"-1", bytes.NewReader(content)); err == nil {
			t.Errorf("%s counts as stored, although the lookup failed", name)
		}
	}
}

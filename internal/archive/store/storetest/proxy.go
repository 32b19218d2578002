package storetest

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"
)

// Answer is an error response.
type Answer struct {
	Status     int
	Code, Body string
}

// Answers are how a provider throttles, and how it refuses to overwrite a locked object.
type Answers struct{ Throttled, Locked Answer }

// The answers of the providers. The lock of S3 is R2's, as its users report it.
var (
	S3Answers = Answers{
		Throttled: xmlAnswer(http.StatusServiceUnavailable, "SlowDown"),
		Locked:    xmlAnswer(http.StatusConflict, "ObjectLockedByBucketPolicy"),
	}
	GCSAnswers = Answers{
		Throttled: jsonAnswer(http.StatusTooManyRequests, "rateLimitExceeded"),
		Locked:    jsonAnswer(http.StatusForbidden, "retentionPolicyNotMet"),
	}
	AzureAnswers = Answers{
		Throttled: xmlAnswer(http.StatusServiceUnavailable, "ServerBusy"),
		Locked:    xmlAnswer(http.StatusConflict, "BlobImmutableDueToPolicy"),
	}
)

func xmlAnswer(status int, code string) Answer {
	return Answer{status, code, fmt.Sprintf("<Error><Code>%s</Code><Message>%[1]s</Message></Error>", code)}
}

func jsonAnswer(status int, code string) Answer {
	return Answer{status, code, fmt.Sprintf(`{"error": {"code": %d, "message": %q}}`, status, code)}
}

func (a Answer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("X-Ms-Version") != "" {
		w.Header().Set("X-Ms-Error-Code", a.Code)
	}
	w.WriteHeader(a.Status)
	fmt.Fprint(w, a.Body)
}

// exchange is one request at a proxy.
type exchange struct {
	w http.ResponseWriter
	r *http.Request
	// attempt is 1 when the proxy first sees this request.
	attempt int
	// waited is the time since the request's previous attempt.
	waited time.Duration
	store  http.Handler
}

// fault answers a request in the place of the store, and reports whether it did.
type fault func(exchange) bool

// proxy stands between a driver and a real server, and injects a fault.
type proxy struct {
	url   string
	store http.Handler

	mu       sync.Mutex
	fault    fault
	attempts map[string]int
	last     map[string]time.Time
	injected int
}

func startProxy(t *testing.T, server string) *proxy {
	t.Helper()
	target, err := url.Parse(server)
	if err != nil {
		t.Fatal(err)
	}
	p := &proxy{attempts: map[string]int{}, last: map[string]time.Time{}}
	reverse := httputil.NewSingleHostReverseProxy(target) // it keeps the Host header, which is signed
	reverse.ModifyResponse = func(r *http.Response) error {
		if session, err := r.Location(); err == nil { // of an upload to GCS, which must continue through the proxy
			session.Host = r.Request.Host
			r.Header.Set("Location", session.String())
		}
		return nil
	}
	p.store = reverse
	front := httptest.NewServer(p)
	t.Cleanup(front.Close)
	p.url = front.URL
	return p
}

// inject replaces the fault. All requests count as new again.
func (p *proxy) inject(f fault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fault = f
	clear(p.attempts)
}

// countInjected returns how many requests got a fault.
func (p *proxy) countInjected() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.injected
}

func (p *proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	content, err := io.ReadAll(r.Body) // a server notices that a client has left only after that
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	r.Body = io.NopCloser(bytes.NewReader(content))
	request := r.Method + r.URL.String() + r.Header.Get("Content-Range")
	p.mu.Lock()
	p.attempts[request]++
	x := exchange{w: w, r: r, attempt: p.attempts[request], waited: time.Since(p.last[request]), store: p.store}
	p.last[request] = time.Now()
	inject := p.fault
	p.injected++ // before the fault, which may not return
	p.mu.Unlock()
	if inject != nil && inject(x) {
		return
	}
	p.mu.Lock()
	p.injected--
	p.mu.Unlock()
	p.store.ServeHTTP(w, r)
}

// throttle refuses each request more often than any provider's client retries by itself.
func throttle(answer Answer) fault {
	return func(x exchange) bool {
		if x.attempt > 5 {
			return false
		}
		answer.ServeHTTP(x.w, x.r)
		return true
	}
}

// beFullBriefly answers each first attempt as MinIO does when it has no room for a moment. A driver that then waits
// for the whole minute gets a lasting error.
func beFullBriefly(x exchange) bool {
	switch {
	case x.attempt == 1:
		x.w.Header().Set("Retry-After", "60")
		xmlAnswer(http.StatusTooManyRequests, "TooManyRequests").ServeHTTP(x.w, x.r)
	case x.attempt == 2 && x.waited >= time.Minute:
		xmlAnswer(http.StatusTeapot, "WaitedForRetryAfter").ServeHTTP(x.w, x.r)
	default:
		return false
	}
	return true
}

// failOnce answers each first attempt with a status alone, as a load balancer does.
func failOnce(status int) fault {
	return func(x exchange) bool {
		if x.attempt == 1 {
			x.w.WriteHeader(status)
		}
		return x.attempt == 1
	}
}

// leaveUnanswered keeps the connection of each first attempt open until the client gives up.
func leaveUnanswered(x exchange) bool {
	if x.attempt == 1 {
		<-x.r.Context().Done()
	}
	return x.attempt == 1
}

// loseResponse lets the store carry out each first attempt, and then closes the connection.
func loseResponse(x exchange) bool {
	if x.attempt > 1 {
		return false
	}
	x.store.ServeHTTP(httptest.NewRecorder(), x.r)
	panic(http.ErrAbortHandler)
}

// sendHalf sends half of each first download or listing. Then it closes the connection, or stalls.
func sendHalf(stall bool) fault {
	return func(x exchange) bool {
		if x.attempt > 1 || x.r.Method != http.MethodGet {
			return false
		}
		whole := httptest.NewRecorder()
		x.store.ServeHTTP(whole, x.r)
		maps.Copy(x.w.Header(), whole.Header())
		x.w.Header().Set("Content-Length", strconv.Itoa(whole.Body.Len()))
		x.w.WriteHeader(whole.Code)
		_, _ = x.w.Write(whole.Body.Next(whole.Body.Len() / 2)) // fails only if the client disconnected
		_ = http.NewResponseController(x.w).Flush()
		if stall {
			<-x.r.Context().Done()
		}
		panic(http.ErrAbortHandler)
	}
}

// refuse answers all requests with one of these methods.
func refuse(answer Answer, methods ...string) fault {
	return func(x exchange) bool {
		refused := slices.Contains(methods, x.r.Method)
		if refused {
			answer.ServeHTTP(x.w, x.r)
		}
		return refused
	}
}

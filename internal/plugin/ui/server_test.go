package ui_test

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/plugin/ui"
	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/internal/plugin/view/page"
	"github.com/quorate/quorate/internal/plugin/view/viewtest"
)

// serve serves the named scene, for one cluster and for all. With an empty name, every read fails.
func serve(t *testing.T, scene *atomic.Value) (*httptest.Server, string) {
	t.Helper()
	s := &ui.Server{
		Every: 10 * time.Millisecond, Context: "test", Why: func(err error) string { return err.Error() },
		Read: func(_ context.Context, _ page.Place) (view.Overview, error) {
			name, _ := scene.Load().(string)
			if name == "" {
				return view.Overview{}, errors.New("the API server is away")
			}
			return view.Build(*viewtest.In(name)), nil
		},
	}
	server := httptest.NewServer(s.Handler())
	t.Cleanup(server.Close)
	return server, server.URL + s.Path()
}

func get(t *testing.T, address, host string) (status int, body string, header http.Header) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	req.Host = host
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(text), resp.Header
}

func TestServer_RequiresTokenAndLocalHost(t *testing.T) {
	var scene atomic.Value
	scene.Store("serving")
	server, address := serve(t, &scene)
	for _, tt := range []struct {
		name, address, host string
		status              int
		says                string
	}{
		{"all clusters", address, "", 200, "Nothing to do"},
		{"one cluster", address + "shop/demo", "", 200, "demo-0"},
		{"through a tunnel", address, "localhost:8080", 200, "Nothing to do"},
		{"a trailing slash", address + "shop/demo/", "", 200, "demo-0"},
		{"no slash after the token", strings.TrimSuffix(address, "/"), "", 200, "Nothing to do"},
		{"no such page", address + "shop", "", 404, "The clusters are listed at"},
		{"style", address + "style.css", "", 200, "prefers-color-scheme"},
		{"script", address + "live.js", "", 200, "EventSource"},
		{"no token", server.URL + "/", "", 404, "full URL"},
		{"wrong token", server.URL + "/" + strings.Repeat("A", 26) + "/", "", 404, "full URL"},
		{"a foreign name that points here", address, "evil.example", 403, "localhost"},
		{"a name that only begins like ours", address, "localhost.evil.example:80", 403, "localhost"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			status, body, header := get(t, tt.address, tt.host)
			if status != tt.status || !strings.Contains(body, tt.says) {
				t.Errorf("status %d, want %d with %q:\n%.500s", status, tt.status, tt.says, body)
			}
			if status != 200 && strings.Contains(body, "demo") {
				t.Errorf("a rejected request reveals a cluster:\n%s", body)
			}
			if header.Get("Referrer-Policy") != "no-referrer" ||
				!strings.HasPrefix(header.Get("Content-Security-Policy"), "default-src 'none'") {
				t.Errorf("headers %v lack a strict Referrer-Policy or Content-Security-Policy", header)
			}
		})
	}
}

func TestServer_OneTimeURLRedirectsOnce(t *testing.T) {
	s := &ui.Server{}
	handler := s.Handler()
	open := s.Once()
	for i, want := range []string{s.Path(), ""} {
		answer := httptest.NewRecorder()
		visit := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://localhost"+open, http.NoBody)
		handler.ServeHTTP(answer, visit)
		if got := answer.Header().Get("Location"); got != want {
			t.Errorf("visit %d leads to %q, want %q", i+1, got, want)
		}
	}
}

func TestServer_StreamsChanges(t *testing.T) {
	var scene atomic.Value
	scene.Store("serving")
	_, address := serve(t, &scene)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address+"events?namespace=shop&name=demo", http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	lines := bufio.NewScanner(resp.Body)
	for _, step := range []struct{ next, want string }{
		{"node-away", "Nothing to do"}, {"", "node-b is not ready"}, {"quorum-lost", "API server is away"},
		{"quorum-lost", "Action required"},
	} {
		for lines.Scan() && !strings.Contains(lines.Text(), step.want) {
		}
		if lines.Err() != nil || !strings.HasPrefix(lines.Text(), "data: ") {
			t.Fatalf("the page never says %q: %v", step.want, lines.Err())
		}
		scene.Store(step.next)
	}
}

func TestServer_NewConnectionKeepsTheLastKnownState(t *testing.T) {
	var scene atomic.Value
	scene.Store("node-away")
	_, address := serve(t, &scene)
	get(t, address+"shop/demo", "")
	scene.Store("")
	if _, body, _ := get(t, address+"shop/demo", ""); !strings.Contains(body, "Connection lost") || !strings.Contains(body, "node-b is not ready") {
		t.Errorf("want the last known state, marked as such:\n%s", body)
	}
	scene.Store("serving")
	if _, body, _ := get(t, address+"shop/demo", ""); !strings.Contains(body, "Nothing to do") {
		t.Errorf("the page does not recover:\n%s", body)
	}
}

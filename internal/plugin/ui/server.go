// Package ui serves the dashboard on loopback, protected by a secret URL.
package ui

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/internal/plugin/view/page"
)

// Server serves the dashboard. Set all fields before use.
type Server struct {
	// Read reads what a page shows.
	Read func(context.Context, page.Place) (view.Overview, error)
	// Why formats an error for the user.
	Why func(error) string
	// Context names the Kubernetes cluster, as in the kubeconfig.
	Context string
	// Flags are added to the commands on a page.
	Flags string
	// Every is the refresh interval of an open page.
	Every time.Duration

	token string
	once  atomic.Pointer[string]
	// known is what each page last showed. It outlasts the page's connection, which a hidden tab closes.
	mu    sync.Mutex
	known map[page.Place]page.Page
}

// Path is the dashboard's unguessable path. It keeps out other local users and programs, which can reach the port.
func (s *Server) Path() string {
	if s.token == "" {
		s.token = rand.Text()
	}
	return "/" + s.token + "/"
}

// Once returns a single-use path for opening the browser, whose arguments other local users can see.
func (s *Server) Once() string {
	path := "/" + rand.Text()
	s.once.Store(&path)
	return path
}

// Handler serves only requests with the secret path and a loopback Host header, which prevents DNS rebinding.
func (s *Server) Handler() http.Handler {
	path := s.Path()
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", s.document)
	mux.HandleFunc("GET /{namespace}/{name}", s.document)
	mux.HandleFunc("GET /{namespace}/{name}/{$}", func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, path+strings.Trim(r.URL.EscapedPath(), "/"), http.StatusSeeOther)
	})
	mux.HandleFunc("GET /", func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "There is no such page. The clusters are listed at "+path+", and each is at "+path+"NAMESPACE/NAME.",
			http.StatusNotFound)
	})
	mux.HandleFunc("GET /events", s.events)
	mux.HandleFunc("GET /style.css", file("text/css; charset=utf-8", page.Style))
	mux.HandleFunc("GET /live.js", file("text/javascript; charset=utf-8", page.Script))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		protect(w.Header())
		given := r.URL.Path[:min(len(r.URL.Path), len(path))]
		switch {
		case !loopback(r.Host):
			http.Error(w, "This dashboard is only available at localhost or 127.0.0.1.", http.StatusForbidden)
		case s.isOnce(r.URL.Path), subtle.ConstantTimeCompare([]byte(r.URL.Path+"/"), []byte(path)) == 1:
			http.Redirect(w, r, path, http.StatusSeeOther)
		case subtle.ConstantTimeCompare([]byte(given), []byte(path)) != 1:
			http.Error(w, "Open the full URL that kubectl quorate ui printed.", http.StatusNotFound)
		default:
			http.StripPrefix(strings.TrimSuffix(path, "/"), mux).ServeHTTP(w, r)
		}
	})
}

func (s *Server) isOnce(path string) bool {
	once := s.once.Load()
	return once != nil && subtle.ConstantTimeCompare([]byte(path), []byte(*once)) == 1 && s.once.CompareAndSwap(once, nil)
}

// loopback reports whether the Host header names this machine. The port may differ, as with an SSH tunnel.
func loopback(host string) bool {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	return slices.Contains([]string{"localhost", "127.0.0.1", "::1"}, strings.Trim(host, "[]"))
}

// protect makes the browser run, load and show only content from this server, and never reveal the address.
func protect(h http.Header) {
	h.Set("Content-Security-Policy", "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "+
		"img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
	h.Set("Cache-Control", "no-store")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("X-Content-Type-Options", "nosniff")
}

func file(kind string, content []byte) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", kind)
		_, _ = w.Write(content) // the browser has gone
	}
}

// read refreshes a page. If nothing can be read, the previous content stays, and the page says so.
func (s *Server) read(ctx context.Context, place page.Place) page.Page {
	overview, err := s.Read(ctx, place)
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.known[place]
	p.Place, p.Context, p.Flags = place, s.Context, s.Flags
	switch {
	case err == nil:
		p.Overview = overview
		p.History = p.Recorded(p.History)
	case apierrors.IsNotFound(err) && place.Name != "":
		p.Overview, p.History = view.Overview{Time: time.Now()}, nil
	default:
		p.Problem = s.Why(err)
		return p
	}
	if s.known == nil {
		s.known = map[page.Place]page.Page{}
	}
	s.known[place] = p
	return p
}

func (s *Server) document(w http.ResponseWriter, r *http.Request) {
	place := page.Place{Namespace: r.PathValue("namespace"), Name: r.PathValue("name")}
	html, err := s.read(r.Context(), place).Document()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = w.Write(html) // the browser has gone
}

// events sends the changing part of a page whenever it has changed, until the page is closed.
func (s *Server) events(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/event-stream")
	place := page.Place{Namespace: r.URL.Query().Get("namespace"), Name: r.URL.Query().Get("name")}
	last := ""
	for {
		shown := s.read(r.Context(), place)
		html, err := shown.Main()
		if err != nil {
			return // the browser asks again, and says that the page is not live
		}
		if string(html) != last {
			last = string(html)
			fmt.Fprintf(w, "event: main\ndata: %s\n\n", strings.ReplaceAll(last, "\n", "\ndata: "))
		}
		fmt.Fprintf(w, "event: seen\ndata: %s\n\n", shown.Clock()) // it also shows the page that it is live
		if err := http.NewResponseController(w).Flush(); err != nil {
			return
		}
		select {
		case <-r.Context().Done():
			return
		case <-time.After(s.Every):
		}
	}
}

package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"strconv"
	"strings"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdmodel"
)

// fakeMember is one etcd process: the answers of the model, behind listeners at an address of its own.
type fakeMember struct {
	ensemble *ensemble
	config   etcdmodel.ProcessConfig
	servers  []*http.Server
	wire     *wire
}

// memberKey is how a request finds the member that it reached.
type memberKey struct{}

// certificates returns the certificate that a member serves on a side; nil when it speaks plain text.
type certificates func(side state.Side) (*tls.Certificate, error)

// startMember starts a process and listens for it. Its ports are etcd's own, as in a Pod.
func startMember(
	e *ensemble, config etcdmodel.ProcessConfig, ip string, api http.Handler, certs certificates, w *wire,
) (*fakeMember, error) {
	m := &fakeMember{ensemble: e, config: config, wire: w}
	e.change(func(model *etcdmodel.Model) { model.Start(config) })
	listeners := []struct {
		port    int
		handler http.Handler
		side    state.Side
	}{
		{metadata.ClientPort, withRaftStatus(api), state.ClientSide},
		{metadata.MetricsPort, http.HandlerFunc(m.serveMetrics), ""},
	}
	if certs != nil {
		// Peers speak within the model: others only look which certificate is served.
		listeners = append(listeners, listeners[0])
		listeners[2].port, listeners[2].handler = metadata.PeerPort, http.NotFoundHandler()
		listeners[2].side = state.PeerSide
	}
	for _, l := range listeners {
		secure := certs
		if l.side == "" {
			secure = nil
		}
		if err := m.listen(net.JoinHostPort(ip, strconv.Itoa(l.port)), l.handler, l.side, secure); err != nil {
			m.kill()
			return nil, err
		}
	}
	return m, nil
}

func (m *fakeMember) listen(address string, handler http.Handler, side state.Side, certs certificates) error {
	listener, err := m.wire.listen(address)
	if err != nil {
		return fmt.Errorf("listen for %s: %w", m.config.Name, err)
	}
	server := &http.Server{
		Handler:   handler,
		ErrorLog:  log.New(io.Discard, "", 0), // connections that end are what is tried here
		Protocols: new(http.Protocols),
		BaseContext: func(net.Listener) context.Context {
			return context.WithValue(context.Background(), memberKey{}, m)
		},
	}
	server.Protocols.SetHTTP1(true)
	server.Protocols.SetUnencryptedHTTP2(true)
	serve := func() error { return server.Serve(listener) }
	if certs != nil {
		server.Protocols.SetHTTP2(true)
		server.TLSConfig = &tls.Config{
			MinVersion: tls.VersionTLS12, ClientAuth: tls.RequireAnyClientCert,
			GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return certs(side) },
		}
		serve = func() error { return server.ServeTLS(listener, "", "") }
	}
	m.servers = append(m.servers, server)
	go func() {
		if err := serve(); !errors.Is(err, http.ErrServerClosed) {
			log.Printf("%s serves no longer at %s: %v", m.config.Name, address, err)
		}
	}()
	return nil
}

// kill ends the process and all its connections at once.
func (m *fakeMember) kill() {
	for _, s := range m.servers {
		_ = s.Close() // what it closes may be closed by the other side already
	}
	m.ensemble.change(func(model *etcdmodel.Model) { model.Stop(m.config.PodUID) })
}

// withRaftStatus also serves the part of /debug/vars that the operator reads.
func withRaftStatus(api http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", api)
	mux.HandleFunc("/debug/vars", func(w http.ResponseWriter, r *http.Request) {
		// A follower has no peers to show.
		ids, _, _ := ask(r.Context(), func(ctx context.Context, c etcd.Client) ([]uint64, error) { return c.RaftPeers(ctx) })
		var progress []string
		for _, id := range ids {
			progress = append(progress, fmt.Sprintf(`"%x":{}`, id))
		}
		_, _ = io.WriteString(w, `{"raft.status":{"progress":{`+strings.Join(progress, ",")+`}}}`) // the reader may have gone
	})
	mux.HandleFunc("/version", func(w http.ResponseWriter, r *http.Request) {
		v, _, _ := ask(r.Context(), func(ctx context.Context, c etcd.Client) (string, error) { return c.ClusterVersion(ctx) })
		_, _ = fmt.Fprintf(w, `{"etcdcluster":"%s.0"}`, v) // the reader may have gone
	})
	return mux
}

// serveMetrics serves the part of a member's metrics that the operator reads: its peers.
func (m *fakeMember) serveMetrics(w http.ResponseWriter, r *http.Request) {
	if m.ensemble.hangs.Load() {
		<-r.Context().Done()
		return
	}
	m.ensemble.mu.Lock()
	reading, err := m.ensemble.model.ReadPeers(m.config.PodUID)
	links, _ := m.ensemble.model.ReadLinks(m.config.PodUID)
	s, _ := m.ensemble.model.State(m.config.PodUID)
	m.ensemble.mu.Unlock()
	leads := 1
	if err != nil {
		leads = 0
	}
	var b strings.Builder
	fmt.Fprintf(&b, "# TYPE etcd_server_id gauge\netcd_server_id{server_id=\"%x\"} 1\n", s.MemberID)
	fmt.Fprintf(&b, "# TYPE etcd_server_is_leader gauge\netcd_server_is_leader %d\n", leads)
	fmt.Fprintf(&b, "# TYPE etcd_server_leader_changes_seen_total counter\netcd_server_leader_changes_seen_total %g\n",
		reading.Leadership.Changes)
	fmt.Fprintln(&b, "# TYPE etcd_network_active_peers gauge")
	for peer := range links {
		fmt.Fprintf(&b, "etcd_network_active_peers{Local=\"%x\",Remote=\"%x\"} 1\n", s.MemberID, peer)
	}
	fmt.Fprintln(&b, "# TYPE etcd_network_peer_received_bytes_total counter")
	for peer, received := range reading.Received {
		fmt.Fprintf(&b, "etcd_network_peer_received_bytes_total{From=\"%x\"} %g\n", peer, received)
	}
	fmt.Fprintln(&b, "# TYPE etcd_network_peer_sent_failures_total counter")
	for peer, failures := range reading.Failures {
		fmt.Fprintf(&b, "etcd_network_peer_sent_failures_total{To=\"%x\"} %g\n", peer, failures)
	}
	_, _ = io.WriteString(w, b.String()) // the reader may have gone
}

package main

import (
	"context"
	"crypto/tls"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"

	"github.com/quorate/quorate/internal/cluster/pki"
)

// serveWithNewCA starts a server that trusts only a new CA, and writes a client's files for it.
func serveWithNewCA(t *testing.T, address, dir string) (server *grpc.Server, listening string) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ca, err := pki.NewCA("test", time.Now(), 24*time.Hour)
	check(err)
	pair, err := pki.Issue(ca, pki.Request{
		CommonName: "root", IPs: []string{"127.0.0.1"}, Server: true, Client: true, Lifetime: time.Hour,
		DNSNames: []string{"demo-0.shop.svc"},
	}, time.Now())
	check(err)
	for name, content := range map[string][]byte{"ca.crt": ca.Cert, "tls.crt": pair.Cert, "tls.key": pair.Key} {
		check(os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	certificate, err := tls.X509KeyPair(pair.Cert, pair.Key)
	check(err)
	trusted, err := pki.ParseBundle(ca.Cert)
	check(err)
	server = grpc.NewServer(grpc.Creds(credentials.NewTLS(&tls.Config{
		Certificates: []tls.Certificate{certificate}, ClientCAs: trusted.Pool(),
		ClientAuth: tls.RequireAndVerifyClientCert, MinVersion: tls.VersionTLS12,
	})))
	grpc_health_v1.RegisterHealthServer(server, health.NewServer())
	listener, err := net.Listen("tcp", address)
	check(err)
	go func() { _ = server.Serve(listener) }() // until it is stopped
	t.Cleanup(server.Stop)
	return server, listener.Addr().String()
}

func TestConnect_FollowsCARotation(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	server, address := serveWithNewCA(t, "127.0.0.1:0", dir)
	client, err := (&members{endpoints: "https://" + address, certificates: dir}).connect()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = client.Close() }()
	call := func(within time.Duration) error {
		ctx, cancel := context.WithTimeout(t.Context(), within)
		defer cancel()
		_, err := grpc_health_v1.NewHealthClient(client.ActiveConnection()).
			Check(ctx, &grpc_health_v1.HealthCheckRequest{}, grpc.WaitForReady(true))
		return err
	}
	if err := call(time.Minute); err != nil {
		t.Fatal(err)
	}
	server.GracefulStop()
	server, _ = serveWithNewCA(t, address, dir)
	if err := call(time.Minute); err != nil {
		t.Fatalf("after a rotation: %v", err)
	}
	server.GracefulStop()
	serveWithNewCA(t, address, t.TempDir())
	if call(time.Second) == nil {
		t.Error("a server of an unknown CA is trusted")
	}
}

func TestConnect_VerifiesFirstMembersName(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	_, address := serveWithNewCA(t, "127.0.0.1:0", dir)
	for cluster, trusted := range map[string]bool{"demo": true, "other": false} {
		name := firstMemberHost("https://" + cluster + "-client.shop.svc:2379")
		client, err := (&members{endpoints: "https://" + address, certificates: dir, serverName: name}).connect()
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		_, err = grpc_health_v1.NewHealthClient(client.ActiveConnection()).
			Check(ctx, &grpc_health_v1.HealthCheckRequest{}, grpc.WaitForReady(trusted))
		if cancel(); (err == nil) != trusted {
			t.Errorf("as %s, the error is %v", name, err)
		}
		_ = client.Close()
	}
}

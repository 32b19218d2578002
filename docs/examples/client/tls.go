package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"os"
	"path/filepath"

	"google.golang.org/grpc/credentials"
)

// reloading returns credentials that read a mounted Secret for each new connection. A tls.Config alone can reload the
// client's certificate, but not the CAs.
func reloading(dir string) credentials.TransportCredentials {
	return secretFiles{credentials.NewTLS(nil), dir}
}

type secretFiles struct {
	credentials.TransportCredentials
	dir string
}

// Clone implements credentials.TransportCredentials.
func (s secretFiles) Clone() credentials.TransportCredentials { return reloading(s.dir) }

// ClientHandshake implements credentials.TransportCredentials.
func (s secretFiles) ClientHandshake(
	ctx context.Context, server string, conn net.Conn,
) (net.Conn, credentials.AuthInfo, error) {
	pair, err := tls.LoadX509KeyPair(filepath.Join(s.dir, "tls.crt"), filepath.Join(s.dir, "tls.key"))
	if err != nil {
		return nil, nil, fmt.Errorf("load the client certificate: %w", err)
	}
	bundle, err := os.ReadFile(filepath.Join(s.dir, "ca.crt"))
	if err != nil {
		return nil, nil, fmt.Errorf("load the CAs: %w", err)
	}
	config := &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: x509.NewCertPool()}
	if !config.RootCAs.AppendCertsFromPEM(bundle) {
		return nil, nil, fmt.Errorf("%s/ca.crt has no certificate", s.dir)
	}
	return credentials.NewTLS(config).ClientHandshake(ctx, server, conn)
}

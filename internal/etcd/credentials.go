package etcd

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"sync"
)

// errNoCredentials means that a member speaks TLS and the operator has no certificate for its cluster yet.
var errNoCredentials = errors.New("the operator has no certificate for this cluster yet")

// Credentials hold the operator's certificate and the members' CAs for each cluster. They are read on every handshake,
// so that a renewal takes effect without a new client. They are safe for concurrent use.
type Credentials struct {
	mu       sync.Mutex
	clusters map[string]credential
	peers    map[string]tls.Certificate
}

type credential struct {
	certificate tls.Certificate
	roots       *x509.CertPool
}

// SetPeer stores the cluster's peer certificate, which is used only for Served.
func (c *Credentials) SetPeer(cluster string, certificate tls.Certificate) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.peers == nil {
		c.peers = map[string]tls.Certificate{}
	}
	c.peers[cluster] = certificate
}

// Set stores the operator's certificate for the cluster ("namespace/name") and the CAs for verifying its members.
func (c *Credentials) Set(cluster string, certificate tls.Certificate, roots *x509.CertPool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.clusters == nil {
		c.clusters = map[string]credential{}
	}
	c.clusters[cluster] = credential{certificate, roots}
}

// Forget drops the cluster's credentials.
func (c *Credentials) Forget(cluster string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.clusters, cluster)
	delete(c.peers, cluster)
}

// Certificates returns a peer and a client certificate that the members accept, or empty ones if none are stored.
func (c *Credentials) Certificates(cluster string) (peer, client *tls.Certificate) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p, held := c.peers[cluster], c.clusters[cluster]
	return &p, &held.certificate
}

func (c *Credentials) of(cluster string) (credential, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	held, found := c.clusters[cluster]
	if !found {
		return credential{}, errNoCredentials
	}
	return held, nil
}

// Config returns the TLS configuration for the cluster's members. VerifyConnection verifies certificates against the
// CAs that are current at the handshake, for the ServerName that the pool sets.
func (c *Credentials) Config(cluster string) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS12,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			held, err := c.of(cluster)
			return &held.certificate, err
		},
		InsecureSkipVerify: true,
		VerifyConnection: func(conn tls.ConnectionState) error {
			held, err := c.of(cluster)
			if err != nil {
				return err
			}
			return verify(conn, held.roots)
		},
	}
}

func verify(conn tls.ConnectionState, roots *x509.CertPool) error {
	if len(conn.PeerCertificates) == 0 {
		return errors.New("the member presented no certificate")
	}
	intermediates := x509.NewCertPool()
	for _, cert := range conn.PeerCertificates[1:] {
		intermediates.AddCert(cert)
	}
	_, err := conn.PeerCertificates[0].Verify(x509.VerifyOptions{
		DNSName: conn.ServerName, Roots: roots, Intermediates: intermediates,
	})
	if err != nil {
		return fmt.Errorf("the member's certificate: %w", err)
	}
	return nil
}

// Served returns the SHA-256 fingerprint of the certificate served at the address, regardless of its issuer. It shows
// whether a renewed certificate has been loaded. The process sees only a handshake with the given certificate.
func Served(ctx context.Context, address string, certificate *tls.Certificate) (string, error) {
	dialer := tls.Dialer{Config: &tls.Config{
		MinVersion:         tls.VersionTLS12,
		InsecureSkipVerify: true,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return certificate, nil
		},
	}}
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return "", fmt.Errorf("handshake with %s: %w", address, err)
	}
	defer conn.Close() //nolint:errcheck // nothing was written
	state, ok := conn.(*tls.Conn)
	if !ok || len(state.ConnectionState().PeerCertificates) == 0 {
		return "", fmt.Errorf("handshake with %s: no certificate", address)
	}
	sum := sha256.Sum256(state.ConnectionState().PeerCertificates[0].Raw)
	return hex.EncodeToString(sum[:]), nil
}

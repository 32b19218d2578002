package etcdtest

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"
)

// TLS13 stands for TLS 1.3, with any cipher suite, in the result of Negotiable.
const TLS13 = "TLS 1.3"

// Negotiable tries TLS 1.3 and each of Go's TLS 1.2 cipher suites on a server that the test has started, as an audit
// would. It returns the sorted names of those that it accepts. Any failure other than the server's refusal is an error.
func Negotiable(ctx context.Context, address string, client tls.Certificate) ([]string, error) {
	offers := map[string]*tls.Config{TLS13: {MinVersion: tls.VersionTLS13}}
	for _, s := range slices.Concat(tls.CipherSuites(), tls.InsecureCipherSuites()) {
		if slices.Contains(s.SupportedVersions, tls.VersionTLS12) {
			offers[s.Name] = &tls.Config{
				MinVersion: tls.VersionTLS12, MaxVersion: tls.VersionTLS12, CipherSuites: []uint16{s.ID},
			}
		}
	}
	var accepted []string
	for name, config := range offers {
		config.InsecureSkipVerify = true // nothing is sent
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &client, nil }
		dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: time.Minute}, Config: config}
		conn, err := dialer.DialContext(ctx, "tcp", address)
		if err == nil {
			_ = conn.Close() // nothing was written
			accepted = append(accepted, name)
		} else if alert, is := errors.AsType[*net.OpError](err); !is || alert.Op != "remote error" {
			return nil, fmt.Errorf("offer %s to %s: %w", name, address, err)
		}
	}
	slices.Sort(accepted)
	return accepted, nil
}

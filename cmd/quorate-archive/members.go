package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"

	"github.com/quorate/quorate/cmd/quorate-archive/internal/driver"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// maxRedial is the longest time between attempts to connect. gRPC's two minutes would leave the first writes after an
// outage or a restore without times.
const maxRedial = 2 * time.Second

// members are the members of the archived cluster, and how to reach them.
type members struct {
	endpoints, certificates string
	// serverName is what their certificate must be valid for; empty for the host of each endpoint.
	serverName string
}

// firstMemberHost returns the host of member 0 for the URL of a client Service, and otherwise "". All members serve one
// certificate. A user's own must have that name, but need not have the client Service's.
func firstMemberHost(endpoint string) string {
	service, domain, _ := strings.Cut(strings.TrimPrefix(endpoint, metadata.TLSScheme), ".")
	if cluster, is := strings.CutSuffix(service, metadata.ClientServiceName("")); is {
		return metadata.MemberServiceName(cluster, 0) + "." + domain
	}
	return ""
}

func (m *members) flags(fs *flag.FlagSet) {
	fs.StringVar(&m.endpoints, "endpoints", "", "client URLs of all members, comma-separated")
	fs.StringVar(&m.certificates, "certificates", "", "directory with ca.crt, tls.crt and tls.key; empty for http")
}

func (m *members) connect() (*clientv3.Client, error) {
	config := clientv3.Config{
		Endpoints: strings.Split(m.endpoints, ","), DialTimeout: 5 * time.Second, Logger: zap.NewNop(),
		DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 10 * time.Second,
	}
	retry := backoff.DefaultConfig
	retry.MaxDelay = maxRedial
	config.DialOptions = []grpc.DialOption{
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: retry, MinConnectTimeout: config.DialTimeout}),
		grpc.WithNoProxy(), // HTTPS_PROXY is for the storage
	}
	if m.certificates != "" {
		first, err := clientTLS(m.certificates)
		if err != nil {
			return nil, err
		}
		config.DialOptions = append(config.DialOptions,
			grpc.WithTransportCredentials(reloadingTLS{credentials.NewTLS(first), m.certificates, m.serverName}))
	}
	client, err := clientv3.New(config)
	if err != nil {
		return nil, fmt.Errorf("connect to etcd: %w", err)
	}
	return client, nil
}

// metricsOf returns the URL of a member's metrics. Its peer address resolves even while it is left out of the Services.
func metricsOf(m *pb.Member) string {
	for _, peer := range m.GetPeerURLs() {
		if u, err := url.Parse(peer); err == nil {
			return "http://" + net.JoinHostPort(u.Hostname(), strconv.Itoa(int(metadata.MetricsPort))) + "/metrics"
		}
	}
	return ""
}

// reloadingTLS reads the directory for each connection, because CAs are rotated and certificates are renewed while the
// archiver runs.
type reloadingTLS struct {
	credentials.TransportCredentials
	dir, serverName string
}

func (r reloadingTLS) ClientHandshake(
	ctx context.Context, authority string, conn net.Conn,
) (net.Conn, credentials.AuthInfo, error) {
	config, err := clientTLS(r.dir)
	if err != nil {
		return nil, nil, err
	}
	return credentials.NewTLS(config).ClientHandshake(ctx, cmp.Or(r.serverName, authority), conn)
}

func (r reloadingTLS) Clone() credentials.TransportCredentials {
	return reloadingTLS{r.TransportCredentials.Clone(), r.dir, r.serverName}
}

func clientTLS(dir string) (*tls.Config, error) {
	pem, err := driver.ReadFile(filepath.Join(dir, "ca.crt"))
	if err != nil {
		return nil, fmt.Errorf("read the CA of the cluster: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(pem) {
		return nil, errors.New("the cluster's CA file contains no certificate")
	}
	return &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS12, GetClientCertificate: func(
		*tls.CertificateRequestInfo,
	) (*tls.Certificate, error) {
		certificate, certificateErr := driver.ReadFile(filepath.Join(dir, "tls.crt"))
		key, keyErr := driver.ReadFile(filepath.Join(dir, "tls.key"))
		pair, err := tls.X509KeyPair(certificate, key)
		return &pair, cmp.Or(certificateErr, keyErr, err)
	}}, nil
}

package main

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

// maxRedial is the longest time between attempts to connect. gRPC's two minutes would leave the first writes after an
// outage or a restore without times.
const maxRedial = 2 * time.Second

// members are the members of the archived cluster, and how to reach them.
type members struct{ endpoints, certificates string }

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
		var err error
		if config.TLS, err = clientTLS(m.certificates); err != nil {
			return nil, err
		}
	}
	client, err := clientv3.New(config)
	if err != nil {
		return nil, fmt.Errorf("connect to etcd: %w", err)
	}
	return client, nil
}

// clientTLS shows the certificate that is in the directory at the time: it is renewed while this runs.
func clientTLS(dir string) (*tls.Config, error) {
	pem, err := os.ReadFile(filepath.Join(dir, "ca.crt"))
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
		pair, err := tls.LoadX509KeyPair(filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key"))
		return &pair, err
	}}, nil
}

package main

import (
	"context"
	"crypto/tls"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/quorate/quorate/test/etcdtest"
)

const (
	ecdsaSuite = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"
	rsaSuite   = "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"
)

func TestMetricsTLS_FollowsFlags(t *testing.T) {
	t.Parallel()
	for flag, want := range map[string][]string{
		"--tls-min-version=VersionTLS13":                     {etcdtest.TLS13},
		"--tls-cipher-suites=" + ecdsaSuite + "," + rsaSuite: {etcdtest.TLS13, rsaSuite},
	} {
		if got := negotiableWith(t, flag); !slices.Equal(got, want) {
			t.Errorf("with %s it accepts %q, want %q", flag, got, want)
		}
	}
	byDefault := negotiableWith(t)
	if got := negotiableWith(t, "--tls-min-version=", "--tls-cipher-suites="); len(got) < 4 || !slices.Equal(got, byDefault) {
		t.Errorf("with empty flags it accepts %q, and without them %q: want Go's defaults", got, byDefault)
	}
}

func negotiableWith(t *testing.T, args ...string) []string {
	t.Helper()
	o, err := parse(append(args, "--metrics-bind-address=127.0.0.1:0"))
	if err != nil {
		t.Fatal(err)
	}
	options := managerOptions(o).Metrics
	options.FilterProvider = nil // it needs a Kubernetes API
	server, err := metricsserver.NewServer(options, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- server.Start(t.Context()) }()
	bound := server.(interface{ GetBindAddr() string })
	err = wait.PollUntilContextTimeout(t.Context(), 10*time.Millisecond, time.Minute, true,
		func(context.Context) (bool, error) {
			select {
			case err := <-ended:
				return true, err
			default:
				return bound.GetBindAddr() != "", nil
			}
		})
	if err != nil {
		t.Fatalf("the metrics endpoint does not listen: %v", err)
	}
	accepted, err := etcdtest.Negotiable(t.Context(), bound.GetBindAddr(), tls.Certificate{})
	if err != nil {
		t.Fatal(err)
	}
	return accepted
}

func TestFlags_InvalidTLSIsRejectedWithAdvice(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"--tls-min-version=VersionTLS11":                                 "must be VersionTLS12 or VersionTLS13",
		"--tls-min-version=1.3":                                          "must be VersionTLS12 or VersionTLS13",
		"--tls-cipher-suites=TLS_AES_128_GCM_SHA256":                     "remove TLS_AES_128_GCM_SHA256",
		"--tls-cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA":         "remove TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
		"--tls-cipher-suites=" + ecdsaSuite:                              "has an RSA key: add a suite",
		"--tls-min-version=VersionTLS13 --tls-cipher-suites=" + rsaSuite: "applies only to TLS 1.2",
	} {
		if _, err := parse(strings.Fields(args)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", args, err, want)
		}
	}
}

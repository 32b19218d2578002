//go:build integration

package etcd_test

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/http2"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/etcdtest"
)

// etcd closes connections that ping more often than grpc-keepalive-min-time, except with TLS. The flag that the
// operator sets for 0 disables this.
func TestRealEtcd_KeepaliveMinTime(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		minTime string
		tls     bool
		ends    bool
	}{
		"more often than it allows":           {minTime: "10m", ends: true},
		"where 0 allows any number":           {minTime: "0s"},
		"more often than it allows, with TLS": {minTime: "10m", tls: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := etcdtest.NewCluster(t, "3.7")
			m := cluster.Member("a")
			m.Flags = pingFlags(c.minTime)
			if c.tls {
				m.ClientURL, m.Flags = "https://"+m.Address(), append(m.Flags, "--auto-tls")
			}
			cluster.Bootstrap("a")
			if ended := endsPinged(t, m, c.tls); ended != c.ends {
				t.Errorf("with %q it closed the connection: %t, want %t", m.Flags, ended, c.ends)
			}
		})
	}
}

// pingFlags are the operator's flags for this minTime in the spec.
func pingFlags(minTime string) []string {
	const flag = "grpc-keepalive-min-time"
	c := &v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{Etcd: &v1alpha1.EtcdOptions{
		ExtraArgs: []v1alpha1.ExtraArg{{Name: flag, Value: minTime}},
	}}}
	flags := member.Flags(c, state.Incarnation{Version: "3.7.3"}, state.Start{})
	return slices.DeleteFunc(flags, func(f string) bool { return !strings.HasPrefix(f, "--"+flag) })
}

// endsPinged reports whether the member closes a watch connection that pings ten times in half a second.
func endsPinged(t *testing.T, m *etcdtest.Member, withTLS bool) bool {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	var conn net.Conn
	etcdtest.Until(t, "the member listens", func() (listens bool) {
		var err error
		if withTLS { // its certificate is self-signed at startup
			config := &tls.Config{InsecureSkipVerify: true, NextProtos: []string{http2.NextProtoTLS}, MinVersion: tls.VersionTLS12}
			conn, err = (&tls.Dialer{Config: config}).DialContext(ctx, "tcp", m.Address())
		} else {
			conn, err = (&net.Dialer{}).DialContext(ctx, "tcp", m.Address())
		}
		return err == nil
	})
	client, err := (&http2.Transport{AllowHTTP: true}).NewClientConn(conn) //nolint:staticcheck // the test needs the HTTP/2 connection itself
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = client.Close() }()
	if err := client.Ping(ctx); err != nil { // it answers once it serves
		t.Fatal(err)
	}
	body, write := io.Pipe()
	defer func() { _ = write.Close() }()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, m.ClientURL+"/etcdserverpb.Watch/Watch", body)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/grpc")
	request.Header.Set("TE", "trailers")
	go func() {
		if response, err := client.RoundTrip(request); err == nil {
			_ = response.Body.Close() // nothing is watched
		}
	}()
	etcdtest.Until(t, "it watches", func() bool { return client.State().StreamsActive > 0 })
	for range 10 {
		time.Sleep(50 * time.Millisecond)
		if client.Ping(ctx) != nil || !client.CanTakeNewRequest() {
			return true
		}
	}
	return false
}

//go:build integration

package etcd_test

import (
	"context"
	"crypto/tls"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

// This is the worst that a rolling restart can meet: no two members have a TLS 1.2 cipher suite in common.
func TestRealEtcd_DisjointCipherSuites(t *testing.T) {
	t.Parallel()
	suites := func(key string) []string {
		prefix := "TLS_ECDHE_" + key + "_WITH_"
		return []string{prefix + "AES_128_GCM_SHA256", prefix + "AES_256_GCM_SHA384", prefix + "CHACHA20_POLY1305_SHA256"}
	}
	members := map[string]struct {
		spec v1alpha1.TLSSpec
		rsa  bool
	}{
		"a": {spec: v1alpha1.TLSSpec{CipherSuites: suites("ECDSA")}},
		"b": {spec: v1alpha1.TLSSpec{CipherSuites: suites("RSA")}, rsa: true},
		"c": {spec: v1alpha1.TLSSpec{MinVersion: new(v1alpha1.TLSVersion13)}},
	}
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			t.Parallel()
			c, ca := etcdtest.NewCluster(t, minor), pkitest.CA(t, "ca", time.Now())
			for name, m := range members {
				server := c.Member(name)
				server.ClientURL, server.PeerURL = "https://"+server.Address(), "https://"+server.PeerAddress()
				server.Flags = slices.Concat(mutualTLSFlags(t, name, ca, m.rsa), restrictionFlags(m.spec, minor))
			}
			c.Bootstrap("a", "b", "c")
			pair := pkitest.Leaf(t, ca, time.Now())
			certificate, err := tls.X509KeyPair(pair.Cert, pair.Key)
			if err != nil {
				t.Fatal(err)
			}
			credentials := &etcd.Credentials{}
			credentials.Set("ns/demo", certificate, pkitest.Bundle(t, ca).Pool())
			for name, m := range members {
				server := c.Member(name)
				servesOverTLS(t, server, credentials)
				want := append([]string{etcdtest.TLS13}, m.spec.CipherSuites...)
				for _, address := range []string{server.Address(), server.PeerAddress()} {
					if got, err := etcdtest.Negotiable(t.Context(), address, certificate); err != nil || !slices.Equal(got, want) {
						t.Errorf("%s accepts %q at %s (%v), want %q", name, got, address, err, want)
					}
				}
			}
		})
	}
}

// restrictionFlags are the flags that the operator adds for the spec.
func restrictionFlags(spec v1alpha1.TLSSpec, minor string) []string {
	in := state.Incarnation{Version: minor + ".0"}
	byDefault := member.Flags(&v1alpha1.EtcdCluster{}, in, state.Start{})
	flags := member.Flags(&v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{TLS: &spec}}, in, state.Start{})
	return slices.DeleteFunc(flags, func(f string) bool { return slices.Contains(byDefault, f) })
}

// mutualTLSFlags give a member a certificate for both ports.
func mutualTLSFlags(t *testing.T, name string, ca pki.Pair, rsa bool) []string {
	t.Helper()
	pair := pkitest.Issue(t, ca, pki.Request{
		CommonName: name, IPs: []string{"127.0.0.1"}, Server: true, Client: true, Lifetime: time.Hour,
		Key: pki.KeyKind{RSA: rsa},
	}, time.Now())
	var flags []string
	for flag, content := range map[string][]byte{"cert-file": pair.Cert, "key-file": pair.Key, "trusted-ca-file": ca.Cert} {
		file := filepath.Join(t.TempDir(), flag)
		if err := os.WriteFile(file, content, 0o600); err != nil {
			t.Fatal(err)
		}
		flags = append(flags, "--"+flag+"="+file, "--peer-"+flag+"="+file)
	}
	return flags
}

// servesOverTLS reads linearizably through the member, with the operator's client and through the JSON gateway.
func servesOverTLS(t *testing.T, m *etcdtest.Member, credentials *etcd.Credentials) {
	t.Helper()
	pool := etcd.NewPool(etcd.PoolOptions{Credentials: credentials.Config})
	defer pool.Close()
	c, err := pool.Client(etcd.Target{
		Cluster: "ns/demo", PodUID: m.Name, Address: m.Address(), TLS: true, ServerName: "127.0.0.1",
	})
	if err != nil {
		t.Fatal(err)
	}
	gateway := &http.Client{
		Transport: &http.Transport{TLSClientConfig: credentials.Config("ns/demo"), DisableKeepAlives: true},
		Timeout:   10 * time.Second,
	}
	etcdtest.Until(t, m.Name+" serves gRPC and JSON", func() bool {
		if code, exited := m.Exited(); exited {
			t.Fatalf("%s exited with code %d:\n%s", m.Name, code, m.Log())
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if c.Read(ctx) != nil {
			return false
		}
		response, err := gateway.Post(m.ClientURL+"/v3/kv/range", "application/json", strings.NewReader(`{"key":"eA=="}`))
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	})
}

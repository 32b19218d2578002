//go:build integration

package localetcd_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/etcd/localetcd"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

func TestServe_ReachesNoPeer(t *testing.T) {
	peer := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("the peer got a request for %s", r.URL)
	}))
	defer peer.Close()
	// 0.0.0.0 leads to that server too, and Go does not treat it as loopback.
	port := etcdtest.Ports(t, 3)
	own, other := fmt.Sprint("http://127.0.0.1:", port+1), fmt.Sprint("http://0.0.0.0:", peer.Listener.Addr().(*net.TCPAddr).Port)
	s := localetcd.Server{
		Program: filepath.Join(etcdtest.Programs(t, scope.EtcdMinor()), "etcd"), Dir: t.TempDir(), FirstPort: port,
		Flags: []string{
			"--name=a", "--initial-advertise-peer-urls=" + own, "--initial-cluster=a=" + own + ",b=" + other,
			"--initial-cluster-state=existing",
		},
	}
	err := s.Serve(t.Context(), func(context.Context) error { return nil })
	if err == nil || !strings.Contains(err.Error(), "cannot fetch cluster info") {
		t.Errorf("%v, want etcd to have tried its peer in vain", err)
	}
}

//go:build e2e && kubeadm

package e2e

import (
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/cluster/releases"
)

const externalEtcd = `apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration: {name: node, criSocket: "unix:///unused"}
localAPIEndpoint: {advertiseAddress: 192.0.2.1}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: %[1]s
etcd:
  external: {endpoints: ["https://%[2]s"], caFile: %[3]s/ca.crt, certFile: %[3]s/tls.crt, keyFile: %[3]s/tls.key}
`

// kubeadm reads etcd's version over HTTP. Since 1.35, httpEndpoints can lead it to another port.
func TestKubeadm_VersionCheckNeedsHTTP(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(1, version(releases.Etcd36)))
	c.ready()
	expect := func(port int, want bool) {
		t.Helper()
		if out := c.preflight(port); strings.Contains(out, "ERROR ExternalEtcdVersion") == want {
			t.Errorf("on port %d, the version check should pass: %t, but kubeadm says:\n%s", port, want, out)
		}
	}
	expect(2379, true)
	c.edit(httpPort(2382))
	c.ready()
	expect(2382, true)
	expect(2379, false)
}

// preflight returns kubeadm's errors. There always are some, because this machine is no node.
func (c *cluster) preflight(port int) string {
	c.t.Helper()
	dir, kubeadm := c.t.TempDir(), os.Getenv("QUORATE_KUBEADM")
	release, err := c.Run(c.ctx, kubeadm, "version", "--output=short")
	c.must(err)
	files := c.secret("demo-client-tls").Data
	files["config"] = fmt.Appendf(nil, externalEtcd, strings.TrimSpace(release), c.onLoopback(port), dir)
	for name, content := range files {
		c.must(os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	_, err = c.Run(c.ctx, kubeadm, "init", "phase", "preflight", "-v=1", "--config", filepath.Join(dir, "config"))
	if !strings.Contains(errorText(err), "validating the external etcd version") {
		c.t.Fatalf("kubeadm did not check etcd's version: %v", err)
	}
	return err.Error()
}

// onLoopback forwards a local address, which the server certificates include, to a port of the client Service.
func (c *cluster) onLoopback(port int) string {
	c.t.Helper()
	network, err := c.NodeNetwork(c.ctx, "")
	c.must(err)
	listener, err := new(net.ListenConfig).Listen(c.ctx, "tcp", "127.0.0.1:0")
	c.must(err)
	c.t.Cleanup(func() { _ = listener.Close() })
	relay := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // kubeadm reports what fails
		_ = to.Close()
	}
	go func() {
		for local, err := listener.Accept(); err == nil; local, err = listener.Accept() {
			if remote, err := network.Dial(c.ctx, fmt.Sprintf("demo-client.%s.svc:%d", c.namespace, port)); err == nil {
				go relay(local, remote)
				go relay(remote, local)
			}
		}
	}()
	return listener.Addr().String()
}

//go:build e2e && traefik

package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Traefik lists and watches its root key without a trailing slash, so the manual puts that key below the prefix.
func TestTraefik_FollowsRoutesWithReadAccessToOnePrefix(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(1, onlyPrefix(w.namespace, "edge/")))
	w.createUser("traefik", c, may(v1alpha1.AccessRead, "edge/"))
	c.ready()
	owner, user := w.holderOf("demo-client-tls", c), w.application("traefik", c)
	route := func(name string) {
		for key, value := range map[string]string{"rule": "Path(`/" + name + "`)", "service": "ping@internal"} {
			_, err := owner.etcd().Put(w.ctx, "edge/traefik/http/routers/"+name+"/"+key, value)
			w.must(err)
		}
	}
	route("listed")
	url := c.traefik(user, "edge/traefik")
	answers := func(name string) {
		w.eventually("waiting until Traefik serves /"+name, settle, func(ctx context.Context) string {
			if got, err := w.Run(ctx, w.Tool("exec", url.node, "--", "curl", "-s", "--noproxy", "*", url.base+name)...); got != "OK" {
				return fmt.Sprint(got, err)
			}
			return ""
		})
	}
	answers("listed")
	route("watched")
	answers("watched")
	user.cannotRead("edge-staging/")
}

// proxy is where Traefik listens.
type proxy struct{ node, base string }

// traefik runs Traefik in the network of a node, with the settings of the manual.
func (c *cluster) traefik(user *application, rootKey string) proxy {
	c.t.Helper()
	const address = "127.0.0.1:18080"
	dir := c.t.TempDir()
	for key, value := range user.values() {
		c.must(os.WriteFile(filepath.Join(dir, key), []byte(value), 0o600))
	}
	hosts := strings.ReplaceAll(strings.Join(c.get().Status.Endpoints, ","), "https://", "")
	config := fmt.Sprintf(`global: {checkNewVersion: false, sendAnonymousUsage: false}
entryPoints: {web: {address: %q}}
ping: {manualRouting: true}
providers:
  etcd: {endpoints: [%q], rootKey: %s, tls: {ca: %[4]s/ca.crt, cert: %[4]s/tls.crt, key: %[4]s/tls.key}}
`, address, hosts, rootKey, dir)
	file := filepath.Join(dir, "traefik.yaml")
	c.must(os.WriteFile(file, []byte(config), 0o600))
	var nodes corev1.NodeList
	c.must(c.Client.List(c.ctx, &nodes))
	node := nodes.Items[0].Name
	argv := c.Tool("exec", node, "--", "setpriv", "--pdeathsig", "KILL", os.Getenv("QUORATE_TRAEFIK"), "--configFile="+file)
	cmd := exec.CommandContext(c.ctx, filepath.Join(c.Root, argv[0]), argv[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = c.Root, c.t.Output(), c.t.Output(), time.Second
	c.must(cmd.Start())
	c.t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test has killed it
	return proxy{node: node, base: "http://" + address + "/"}
}

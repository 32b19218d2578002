//go:build e2e && node

package e2e

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// The library has no connect timeout, so an address that drops packets stops it for minutes.
func TestNodeClient_WritesThroughScaleDown(t *testing.T) {
	c := newWorld(t).create("demo", spec(5))
	urls, dir := c.ready().Status.Endpoints, t.TempDir()
	for name, content := range c.secret("demo-client-tls").Data {
		c.must(os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	ctx, cancel := c.within(3 * time.Minute)
	var clients sync.WaitGroup
	defer clients.Wait()
	defer cancel()
	for name, pause := range map[string]string{"idle": "0", "busy": "50"} {
		clients.Go(func() {
			out, err := c.Run(ctx, c.Tool(append([]string{
				"exec", "worker-1", "--", "env", "NODE_PATH=" + os.Getenv("QUORATE_ETCD3"), "node",
				filepath.Join(c.Root, "hack/tools/etcd3/writer.js"), dir, name, pause,
			}, urls...)...)...)
			seconds, unread := strconv.ParseFloat(strings.TrimSpace(out), 64)
			if t.Logf("the %s client's longest write took %s s", name, strings.TrimSpace(out)); err != nil || unread != nil ||
				seconds > 15 {
				t.Errorf("the %s client hung: %v", name, err)
			}
		})
		c.eventually("waiting until the "+name+" client writes", settle, func(context.Context) string {
			if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
				return err.Error()
			}
			return ""
		})
	}
	c.scale(1)
	c.ready()
	c.onlyVolumesOfMembers()
	c.must(os.WriteFile(filepath.Join(dir, "changed"), nil, 0o600))
	clients.Wait()
}

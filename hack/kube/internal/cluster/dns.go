package cluster

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/hack/kube/internal/addons"
)

const (
	// DefaultDNSCache is how many seconds DNS caches an answer unless --dns-cache is given.
	DefaultDNSCache = 1
	// maxDNSCache is the highest TTL that the kubernetes plugin of CoreDNS accepts.
	maxDNSCache = 3600
)

// setDNSCache changes how long the DNS of a running cluster caches answers. 0 changes nothing.
func (c *Cluster) setDNSCache(ctx context.Context, state State, seconds int) (State, error) {
	if seconds == 0 || seconds == state.DNSCache {
		return state, nil
	}
	err := c.Report.Step(fmt.Sprintf("DNS caches answers for %d s", seconds), func() error {
		if err := addons.Apply(ctx, c.Layout, state.Ranges, state.Artifacts, seconds); err != nil {
			return err
		}
		return addons.WaitForDNS(ctx, c.Layout, state.Artifacts)
	})
	if err != nil {
		return state, err
	}
	state.DNSCache = seconds
	if err := c.saveState(state); err != nil {
		return state, err
	}
	return state, c.waitUntilHealthy(ctx, state)
}

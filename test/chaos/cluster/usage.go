package cluster

import (
	"context"
	"fmt"
	"net"
	"strings"

	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/framework"
)

// OperatorUsage reads the leading operator's metrics.
func (c *Cluster) OperatorUsage(ctx context.Context) (history.Usage, error) {
	u := history.Usage{At: c.Now(), Members: len(c.Look().Serving())}
	pod, err := c.OperatorPod(ctx)
	if err != nil {
		return u, err
	}
	token, err := c.MetricsToken(ctx, c.Namespace, "metrics")
	if err != nil {
		return u, err
	}
	code, page, err := framework.Fetch(ctx, "https://"+net.JoinHostPort(pod.Status.PodIP, "8443")+"/metrics", token)
	if err != nil {
		return u, err
	}
	for name, value := range map[string]*float64{
		"go_goroutines": &u.Goroutines, "process_resident_memory_bytes": &u.Resident, "go_gc_heap_live_bytes": &u.Heap,
		"process_start_time_seconds": &u.Started,
	} {
		_, rest, _ := strings.Cut(page, "\n"+name+" ")
		if _, err := fmt.Sscan(rest, value); err != nil {
			return u, fmt.Errorf("read %s from a response with status %d: %w", name, code, err)
		}
	}
	return u, nil
}

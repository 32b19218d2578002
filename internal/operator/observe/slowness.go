package observe

import (
	"context"
	"errors"
	"net"
	"slices"
	"strconv"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/usage"
	"github.com/quorate/quorate/internal/etcd/metrics"
	"github.com/quorate/quorate/internal/operator/slowness"
)

// detectSlowMembers passes the observation's readings to package slowness, which adds its verdicts to the members.
func (o *Observer) detectSlowMembers(ctx context.Context, c *state.Cluster) {
	history := &o.memoryOf(c).latency
	if !c.Formed() || c.Hibernated() {
		*history = slowness.History{}
		return
	}
	history.TrackVoters(c)
	if !c.Etcd.CutShort {
		if history.NeedsLoads(c.Now) {
			history.AddLoads(c.Now, o.readVoterLoadMetrics(ctx, c))
		}
		history.Judge(c, o.Now())
	}
	history.Describe(c, o.Now())
	for i, m := range c.Members {
		c.Members[i].MetricsTooLarge = m.Pod != nil && slices.Contains(o.memoryOf(c).oversizedMetrics, m.Pod.UID)
	}
}

// readVoterLoadMetrics returns the voters' metrics by member ID, without those that cannot be read. It remembers the
// Pods whose metrics are too large, until a reading succeeds.
func (o *Observer) readVoterLoadMetrics(ctx context.Context, c *state.Cluster) map[uint64]usage.Load {
	loads := map[uint64]usage.Load{}
	mem := o.memoryOf(c)
	var oversized []types.UID
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, m := range c.Voters() {
		if !m.Probe.Alive() {
			continue
		}
		wg.Go(func() {
			address := net.JoinHostPort(m.Pod.IP, strconv.Itoa(metadata.MetricsPort))
			load, err := o.Prober.ReadLoad(ctx, address, m.ID)
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				loads[m.ID] = load
			} else if errors.Is(err, metrics.ErrTooLarge) || slices.Contains(mem.oversizedMetrics, m.Pod.UID) {
				oversized = append(oversized, m.Pod.UID)
			}
		})
	}
	wg.Wait()
	mem.oversizedMetrics = oversized
	return loads
}

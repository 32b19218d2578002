package observe

import (
	"context"
	"net"
	"strconv"
	"sync"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/usage"
	"github.com/quorate/quorate/internal/operator/slowness"
)

// readSlowness passes the observation's readings to package slowness, which adds its verdicts to the members.
func (o *Observer) readSlowness(ctx context.Context, c *state.Cluster) {
	history := &o.memoryOf(c).latency
	if !c.Formed() || c.Hibernated() {
		*history = slowness.History{}
		return
	}
	history.TrackVoters(c)
	if !c.Etcd.CutShort {
		if history.NeedsLoads(c.Now) {
			history.AddLoads(c.Now, o.readLoads(ctx, c))
		}
		history.Judge(c, o.Now())
	}
	history.Describe(c, o.Now())
}

// readLoads returns the voters' metrics by member ID, without those that cannot be read.
func (o *Observer) readLoads(ctx context.Context, c *state.Cluster) map[uint64]usage.Load {
	loads := map[uint64]usage.Load{}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, m := range c.Voters() {
		if !m.Probe.Alive() {
			continue
		}
		wg.Go(func() {
			address := net.JoinHostPort(m.Pod.IP, strconv.Itoa(metadata.MetricsPort))
			load, err := o.Prober.ReadLoad(ctx, address, m.ID)
			logOversized(ctx, address, err)
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				loads[m.ID] = load
			}
		})
	}
	wg.Wait()
	return loads
}

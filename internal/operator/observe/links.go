package observe

import (
	"context"
	"net"
	"strconv"
	"sync"

	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// AddPeerConnections completes an observation with the peers that each healthy follower is connected to. Observe leaves
// them out, because they cost a metrics request for each member and only a few steps depend on them.
func (o *Observer) AddPeerConnections(ctx context.Context, c *state.Cluster) {
	var wg sync.WaitGroup
	for i := range c.Members {
		m := &c.Members[i]
		if m.Learner || m.Health != state.Healthy || m.ID == c.Etcd.Leader {
			continue
		}
		wg.Go(func() {
			links, err := o.Prober.ReadLinks(ctx, net.JoinHostPort(m.Pod.IP, strconv.Itoa(metadata.MetricsPort)), m.ID)
			if err != nil {
				log.FromContext(ctx).V(1).Info("Cannot read the peer connections", "member", m.Name, "cause", err.Error())
				return
			}
			m.Links = links
		})
	}
	wg.Wait()
	c.Etcd.LinksRead = true
}

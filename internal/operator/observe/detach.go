package observe

import (
	"context"
	"time"

	"github.com/quorate/quorate/internal/cluster/diagnosis"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// usualMount is how long a Pod may wait for its volume before its events are read.
const usualMount = 15 * time.Second

// findPodsAwaitingVolumeDetach finds the Pods whose volumes are still attached to another node. Only their events show
// that, because the operator has no permission for VolumeAttachments.
func (o *Observer) findPodsAwaitingVolumeDetach(ctx context.Context, c *state.Cluster) {
	for _, m := range c.Members {
		p := m.Pod
		if p == nil || m.Volume == nil || p.Waiting != member.ReasonContainerCreating || c.Now.Sub(p.Created) < usualMount {
			continue
		}
		p.AwaitsDetach = reasons.AwaitsDetach(diagnosis.New(o.Live).LastWarning(ctx, c.Object.Namespace, p.UID, true))
	}
}

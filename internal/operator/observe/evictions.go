package observe

import (
	"context"

	"github.com/quorate/quorate/internal/cluster/diagnosis"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// readEvictions finds the evictions that only an event shows. If etcd exits cleanly in time, the Pod's phase becomes
// Succeeded, and the kubelet drops its reason (pkg/kubelet/kubelet_pods.go, generateAPIPodStatus).
func (o *Observer) readEvictions(ctx context.Context, c *state.Cluster) {
	for _, m := range c.Members {
		p := m.Pod
		if p == nil || !p.Finished || p.Terminating || p.Waiting != "" {
			continue
		}
		p.Evicted = diagnosis.New(o.Live).WhyEvicted(ctx, c.Object.Namespace, p.UID)
		if p.Evicted != "" {
			p.Waiting = member.ReasonAndMessage(reasons.Evicted.Reason, p.Evicted)
		}
	}
}

package observe

import (
	"cmp"
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/diagnosis"
	"github.com/quorate/quorate/internal/cluster/state"
)

// diagnoseHelperPods finds out why the kubelet has not created the containers of an inspection, restore, recovery or
// takeover Pod. The Pod's status does not say.
func (o *Observer) diagnoseHelperPods(ctx context.Context, c *state.Cluster) {
	reader := diagnosis.New(o.Live)
	for n := range c.Inspections {
		if i := &c.Inspections[n]; i.Uncreated && i.Problem == nil && !i.Terminating {
			i.Problem = reader.Uncreated(ctx, c.Object.Namespace, i.UID, c.Now.Sub(i.Created))
		}
	}
	if r := c.ActiveReseed(); r != nil && r.SeedPod != nil {
		if s := r.SeedPod; s.Uncreated && s.Problem == nil && !s.Terminating {
			s.Problem = reader.Uncreated(ctx, c.Object.Namespace, s.UID, c.Now.Sub(s.Created))
		}
		if s := r.SeedPod; s.Problem != nil && r.ReadsBackupPVC() {
			pod := &corev1.Pod{}
			if o.Live.Get(ctx, client.ObjectKey{Namespace: c.Object.Namespace, Name: s.Pod}, pod) == nil {
				s.Problem = cmp.Or(reader.BackupVolumeInUse(ctx, pod), s.Problem)
			}
		}
	}
}

package observe

import (
	"context"

	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/state"
)

// readStorageClasses checks whether the StorageClasses of the volumes that Pods wait for exist. This is only for
// messages, so an operator that cannot read them continues without them.
func (o *Observer) readStorageClasses(ctx context.Context, c *state.Cluster) {
	missing := map[string]bool{}
	for _, v := range volumesOfUnscheduledPods(c, func(why string) bool { return why != "" }) {
		if v.PersistentVolume != "" || v.ActualStorageClass == "" {
			continue
		}
		if _, known := missing[v.ActualStorageClass]; !known {
			err := o.Live.Get(ctx, client.ObjectKey{Name: v.ActualStorageClass}, &storagev1.StorageClass{})
			missing[v.ActualStorageClass] = apierrors.IsNotFound(err)
		}
		v.ClassMissing = missing[v.ActualStorageClass]
	}
}

// volumesOfUnscheduledPods returns the volumes of unscheduled member, restore and recovery Pods whose waiting reason
// matches.
func volumesOfUnscheduledPods(c *state.Cluster, because func(string) bool) []*state.Volume {
	var volumes []*state.Volume
	for _, m := range c.Members {
		if m.Pod != nil && m.Volume != nil && because(m.Pod.Waiting) && m.Pod.Node == "" {
			volumes = append(volumes, m.Volume)
		}
	}
	if r := c.ActiveReseed(); r != nil && r.SeedPod != nil && r.Volume != nil &&
		because(r.SeedPod.Waiting) && r.SeedPod.Node == "" {
		volumes = append(volumes, r.Volume)
	}
	return volumes
}

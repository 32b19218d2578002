package observe

import (
	"context"

	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/state"
)

// readClasses finds out whether the StorageClasses exist for whose volumes Pods wait. It is only for what people are
// told: an operator that may not read them, as one with the rights of a former release, goes on without.
func (o *Observer) readClasses(ctx context.Context, c *state.Cluster) {
	missing := map[string]bool{}
	for _, m := range c.Members {
		v := m.Volume
		if v == nil || v.PersistentVolume != "" || v.ActualStorageClass == "" || m.Pod == nil || m.Pod.Waiting == "" ||
			m.Pod.Node != "" {
			continue
		}
		if _, known := missing[v.ActualStorageClass]; !known {
			err := o.Live.Get(ctx, client.ObjectKey{Name: v.ActualStorageClass}, &storagev1.StorageClass{})
			missing[v.ActualStorageClass] = apierrors.IsNotFound(err)
		}
		v.ClassMissing = missing[v.ActualStorageClass]
	}
}

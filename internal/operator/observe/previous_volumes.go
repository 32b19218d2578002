package observe

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

var ordinal = regexp.MustCompile(`-\d+$`)

// findPreviousVolumes finds the PVCs of an earlier etcd that the cluster's annotation names, while the cluster could
// start empty. It reads live, because the cache has only the operator's own PVCs.
func (o *Observer) findPreviousVolumes(ctx context.Context, c *state.Cluster) error {
	names := strings.Fields(strings.ReplaceAll(c.Object.Annotations[v1alpha1.AnnotationPreviousVolumes], ",", " "))
	if len(names) == 0 || !c.MayStartEmpty() {
		return nil
	}
	var pvcs corev1.PersistentVolumeClaimList
	if err := o.Live.List(ctx, &pvcs, client.InNamespace(c.Object.Namespace)); err != nil {
		return fmt.Errorf("check for the PVCs of a previous etcd: %w", err)
	}
	for i := range pvcs.Items {
		pvc := &pvcs.Items[i]
		if pvc.Labels[metadata.LabelCluster] == "" && slices.Contains(names, ordinal.ReplaceAllString(pvc.Name, "")) {
			c.PreviousVolumes = append(c.PreviousVolumes, pvc.Name)
		}
	}
	slices.Sort(c.PreviousVolumes)
	return nil
}

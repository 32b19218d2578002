package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// readArchives reads which EtcdArchives exist, and what those of the cluster report about other histories.
func (o *Observer) readArchives(ctx context.Context, c *state.Cluster) error {
	if o.Archives == nil {
		return nil
	}
	var list v1alpha1.EtcdArchiveList
	if err := o.Archives.List(ctx, &list, client.InNamespace(c.Object.Namespace)); err != nil {
		return fmt.Errorf("list the EtcdArchives: %w", err)
	}
	slices.SortFunc(list.Items, func(a, b v1alpha1.EtcdArchive) int { return strings.Compare(a.Name, b.Name) })
	c.Archives = make(map[string]string, len(list.Items))
	for _, a := range list.Items {
		c.Archives[a.Name] = a.Spec.ClusterName
		for _, w := range a.Status.Waits {
			if a.Spec.ClusterName == c.Object.Name && reasons.OfHistories(w) {
				c.OtherHistories = append(c.OtherHistories, w)
			}
		}
	}
	return nil
}

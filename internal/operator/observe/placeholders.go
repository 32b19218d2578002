package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// readPlaceholders reads the cluster's placeholder Pods, which ask an autoscaler for nodes. A Pod without an owner is
// inherited, like a volume.
func readPlaceholders(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	var pods corev1.PodList
	if err := reader.List(ctx, &pods, client.InNamespace(c.Object.Namespace),
		client.MatchingLabels(metadata.PlaceholderSelector(c.Object.Name))); err != nil {
		return fmt.Errorf("list the placeholder Pods: %w", err)
	}
	for i := range pods.Items {
		if owner := controllerOf(&pods.Items[i]); owner == "" || owner == c.Object.UID {
			c.Placeholders = append(c.Placeholders, jobs.ParsePlaceholder(&pods.Items[i]))
		}
	}
	slices.SortFunc(c.Placeholders, func(a, b state.Placeholder) int { return cmp.Compare(a.Pod, b.Pod) })
	return nil
}

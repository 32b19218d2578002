package etcdcluster

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// OfOthers selects the objects that belong to no EtcdCluster.
var OfOthers, _ = labels.Parse("!" + metadata.LabelCluster)

// reportOverlappingPDB returns a note if a second PodDisruptionBudget selects a member's Pod, because Kubernetes never
// evicts a Pod with two budgets. The note is only informational, so it is left out while the cache cannot be read.
func reportOverlappingPDB(ctx context.Context, cached client.Reader, c *state.Cluster) reasons.Problems {
	var budgets policyv1.PodDisruptionBudgetList
	var pods corev1.PodList
	here := client.InNamespace(c.Object.Namespace)
	if c.PDB == nil || cached.List(ctx, &budgets, here, client.MatchingLabelsSelector{Selector: OfOthers}) != nil ||
		len(budgets.Items) == 0 ||
		cached.List(ctx, &pods, here, client.MatchingLabels(metadata.Selector(c.Object.Name))) != nil {
		return nil
	}
	var names []string
	for _, b := range budgets.Items {
		selector, err := metav1.LabelSelectorAsSelector(b.Spec.Selector)
		selected := func(p corev1.Pod) bool { return selector.Matches(labels.Set(p.Labels)) }
		if err == nil && slices.ContainsFunc(pods.Items, selected) {
			names = append(names, b.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	name := slices.Min(names)
	return reasons.Problems{reasons.Note(v1alpha1.ReasonAsSpecified, "PodDisruptionBudget "+
		name+" also selects the members, so Kubernetes evicts none of them, and node drains are stuck").
		Suggest(reasons.RemoveOtherBudget.With(c.Object.Namespace, name))}
}

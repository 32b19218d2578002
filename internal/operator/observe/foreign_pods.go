package observe

import (
	"context"
	"fmt"
	"iter"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/scheduling"
	"github.com/quorate/quorate/internal/cluster/state"
)

// The cache has only the operator's own Pods, so those of other workloads are read live, and only before a step.

// podsPerPage bounds the operator's memory, because a batch queue can keep thousands of Pods waiting.
const podsPerPage = 500

// WaitingPodTakesRoom reports whether a Pod without a node would get this Pod's room if it were deleted. It judges by
// the Pods that the operator may see, and is false without access to nodes. The cluster's own learner and placeholder
// give way to a restart.
func (o *Observer) WaitingPodTakesRoom(ctx context.Context, c *state.Cluster, pod state.Pod) (bool, error) {
	if !o.Nodes {
		return false, nil
	}
	seen := scheduling.Occupancy{Node: &corev1.Node{}, Partial: len(o.Namespaces) > 0}
	if err := o.Live.Get(ctx, client.ObjectKey{Name: pod.Node}, seen.Node); err != nil {
		return false, fmt.Errorf("read node %s: %w", pod.Node, err)
	}
	for waiting, err := range o.pagesOfPodsOn(ctx, "") {
		waiting = slices.DeleteFunc(waiting, func(p corev1.Pod) bool {
			return metav1.IsControlledBy(&p, c.Object) || !scheduling.MayRunOn(&p, seen.Node)
		})
		if len(waiting) > 0 && seen.Pods == nil {
			seen.Pods, err = o.listPodsOn(ctx, pod.Node)
		}
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(waiting, func(p corev1.Pod) bool { return seen.WouldTakeRoom(&p, pod.UID) }) {
			return true, nil
		}
	}
	return false, nil
}

// listPodsOn returns the Pods that the operator may see on a node.
func (o *Observer) listPodsOn(ctx context.Context, node string) ([]corev1.Pod, error) {
	var pods []corev1.Pod
	for page, err := range o.pagesOfPodsOn(ctx, node) {
		if err != nil {
			return nil, err
		}
		pods = append(pods, page...)
	}
	return pods, nil
}

// pagesOfPodsOn yields the Pods that the operator may see on a node, or those without a node. An error ends it.
func (o *Observer) pagesOfPodsOn(ctx context.Context, node string) iter.Seq2[[]corev1.Pod, error] {
	namespaces := o.Namespaces
	if len(namespaces) == 0 {
		namespaces = []string{metav1.NamespaceAll}
	}
	return func(yield func([]corev1.Pod, error) bool) {
		for _, namespace := range namespaces {
			for next, more := "", true; more; more = next != "" {
				var list corev1.PodList
				err := o.Live.List(ctx, &list, client.InNamespace(namespace), client.MatchingFields{"spec.nodeName": node},
					client.Limit(podsPerPage), client.Continue(next))
				if err != nil && !apierrors.IsForbidden(err) {
					yield(nil, fmt.Errorf("list the Pods of node %q: %w", node, err))
					return
				}
				if !yield(list.Items, nil) {
					return
				}
				next = list.Continue
			}
		}
	}
}

package observe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/scheduling"
	"github.com/quorate/quorate/internal/cluster/state"
)

// WhyNoSpareMemory says why the resized Pod could take memory that another Pod needs. It is empty if the namespace has
// no quota on memory, and the node is known to have enough to spare. It is an error if that cannot be told yet.
func (o *Observer) WhyNoSpareMemory(ctx context.Context, resized *corev1.Pod) (string, error) {
	const unseen = "the operator may not see all Pods on its node"
	switch limited, err := o.hasMemoryQuota(ctx, resized.Namespace); {
	case err != nil:
		return "", err
	case limited:
		return "a ResourceQuota limits the namespace's memory", nil
	case !o.Nodes || len(o.Namespaces) > 0:
		return unseen, nil
	}
	var node corev1.Node
	if err := o.Live.Get(ctx, client.ObjectKey{Name: resized.Spec.NodeName}, &node); err != nil {
		return "", fmt.Errorf("read node %s: %w", resized.Spec.NodeName, err)
	}
	switch onNode, err := o.listPodsOn(ctx, node.Name); {
	case err != nil:
		return "", err
	case len(onNode) == 0: // not even this Pod, so the list was forbidden
		return unseen, nil
	case scheduling.AwaitsMemory(onNode):
		return "", errors.New("another member on its node is being resized")
	case !scheduling.HasSpareMemory(resized, &node, onNode):
		return "less than a tenth of its node's memory would stay free", nil
	default:
		return "", nil
	}
}

// checkQuotaOnRaisedMemory looks for a quota that was added after a member's memory request was raised.
func (o *Observer) checkQuotaOnRaisedMemory(ctx context.Context, c *state.Cluster) (err error) {
	if slices.ContainsFunc(c.Pods(), func(p state.Pod) bool { return p.MemoryRequest.Raised > 0 }) {
		c.RaisedMemoryUnderQuota, err = o.hasMemoryQuota(ctx, c.Object.Namespace)
	}
	return err
}

func (o *Observer) hasMemoryQuota(ctx context.Context, namespace string) (bool, error) {
	var quotas corev1.ResourceQuotaList
	if err := cmp.Or(o.Cache, o.Live).List(ctx, &quotas, client.InNamespace(namespace)); err != nil {
		return false, fmt.Errorf("list the ResourceQuotas: %w", err)
	}
	return slices.ContainsFunc(quotas.Items, limitsMemory), nil
}

// limitsMemory ignores what the quota has left, because a replacement, a restore or an application may need that.
func limitsMemory(q corev1.ResourceQuota) bool {
	_, short := q.Spec.Hard[corev1.ResourceMemory]
	_, long := q.Spec.Hard[corev1.ResourceRequestsMemory]
	return short || long
}

package act

import (
	"context"
	"errors"
	"fmt"
	"slices"

	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// applyEndpointSlices creates or updates the EndpointSlices of the aliases, the Services that give the cluster other
// names. A failure does not block the others.
func applyEndpointSlices(ctx context.Context, w *writer, c *state.Cluster, s steps.ApplyEndpointSlices) error {
	var names []string
	var failed error
	var cutOff reasons.Problems
	for _, a := range s.Aliases {
		d := network.AliasSlice(c, a, c.Routes)
		names = append(names, d.Name)
		err := w.apply(ctx, d)
		if failed = errors.Join(failed, err); !a.DNSProbe && isLastingRejection(err) {
			why := ", because Kubernetes rejects its endpoints: " + state.StripVaryingErrorParts(err.Error())
			cutOff = append(cutOff, reasons.ClientsCutOff.With(a.Name+why).About(a.Name).Blocking())
		}
	}
	if s.Prune {
		failed = errors.Join(failed, pruneEndpointSlices(ctx, w, names))
	}
	if len(cutOff) > 0 {
		return &RefusedError{Step: s, Problems: cutOff}
	}
	return failed
}

// isLastingRejection reports whether RBAC, a quota or admission is in the way of a write, which a retry does not
// change.
func isLastingRejection(err error) bool {
	return isDefiniteRejection(err) && !apierrors.IsTooManyRequests(err) && !NamespaceGone(err)
}

func pruneEndpointSlices(ctx context.Context, w *writer, keep []string) error {
	var list discoveryv1.EndpointSliceList
	if err := w.List(ctx, &list, client.InNamespace(w.cluster.Namespace),
		client.MatchingLabels(network.AliasSliceLabels(w.cluster.Name))); err != nil {
		return fmt.Errorf("list the EndpointSlices: %w", err)
	}
	var failed error
	for i := range list.Items {
		slice := &list.Items[i]
		if !slices.Contains(keep, slice.Name) && metav1.IsControlledBy(slice, w.cluster) && slice.DeletionTimestamp == nil {
			failed = errors.Join(failed, w.remove(ctx, slice))
		}
	}
	return failed
}

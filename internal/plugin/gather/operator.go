package gather

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/plugin/view"
)

// OperatorNamespace is the operator's default namespace.
const OperatorNamespace = "quorate-system"

// Operator finds the operator's Lease, to show whether it runs. It returns nil if the Lease may be in a namespace that
// the user cannot read. Any namespace can create such a Lease, so the result must not choose an image.
func (s *Reader) Operator(ctx context.Context) (*view.Operator, error) {
	leases, err := s.OperatorLeases(ctx)
	switch {
	case err != nil:
		return nil, client.IgnoreNotFound(err)
	case len(leases) == 0:
		return &view.Operator{}, nil
	}
	now := s.Now()
	for _, lease := range leases {
		if lease.Namespace == OperatorNamespace && !lease.Silent(now) {
			return &lease, nil
		}
	}
	// An operator that has moved leaves its Lease behind. The newest one could be dated years ahead.
	return new(slices.MinFunc(leases, func(a, b view.Operator) int {
		return cmp.Compare(now.Sub(a.Renewed).Abs(), now.Sub(b.Renewed).Abs())
	})), nil
}

// OperatorLeases returns the Leases with the operator's name. If the user may not list them, it reads only the one in
// the default namespace, and fails if that does not exist.
func (s *Reader) OperatorLeases(ctx context.Context) ([]view.Operator, error) {
	var list coordinationv1.LeaseList
	err := s.Client.List(ctx, &list, client.MatchingFields{"metadata.name": metadata.OperatorLease})
	if apierrors.IsForbidden(err) {
		list.Items = make([]coordinationv1.Lease, 1)
		key := types.NamespacedName{Namespace: OperatorNamespace, Name: metadata.OperatorLease}
		err = s.Client.Get(ctx, key, &list.Items[0])
	}
	if err != nil {
		return nil, fmt.Errorf("look for the operator's Lease: %w", err)
	}
	var leases []view.Operator
	for _, lease := range list.Items {
		if lease.Spec.RenewTime != nil {
			leases = append(leases, view.Operator{Namespace: lease.Namespace, Renewed: lease.Spec.RenewTime.Time})
		}
	}
	return leases, nil
}

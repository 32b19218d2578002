package main

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// fullStop reports whether the operation stops all members.
func fullStop(operation string) bool {
	switch operation {
	case allDeleted, allDeleted + ofFive, woken, woken + ofFive:
		return true
	default:
		return false
	}
}

// wake stops all members, and measures the way back. Clients write throughout, so their pause includes the stop.
func (s *stage) wake(ctx context.Context, l *sample) error {
	members, err := s.observer.members(ctx)
	if err != nil {
		return err
	}
	return s.whileWriting(ctx, l, l.operation, func(ctx context.Context) error {
		if err := s.subject.hibernate(ctx); err != nil {
			return err
		}
		if _, err := s.observer.awaitWhole(ctx, whole{}); err != nil {
			return err
		}
		return s.time(ctx, l, l.operation, whole{voters: len(members)}, func(ctx context.Context) error {
			return s.subject.wake(ctx, len(members))
		})
	})
}

func (s operated) hibernate(ctx context.Context) error {
	return s.edit(ctx, []byte(`{"spec":{"hibernated":true}}`))
}

func (s operated) wake(ctx context.Context, _ int) error {
	return s.edit(ctx, []byte(`{"spec":{"hibernated":false}}`))
}

func (s *byHand) hibernate(ctx context.Context) error {
	return s.setReplicas(ctx, 0, appsv1.RetainPersistentVolumeClaimRetentionPolicyType)
}

func (s *byHand) wake(ctx context.Context, members int) error {
	return s.setReplicas(ctx, members, appsv1.DeletePersistentVolumeClaimRetentionPolicyType)
}

func (s *byHand) setReplicas(ctx context.Context, n int, pvcs appsv1.PersistentVolumeClaimRetentionPolicyType) error {
	set := &appsv1.StatefulSet{Namespace: s.manifest.Namespace, Name: clusterName}
	patch := fmt.Appendf(nil, `{"spec":{"replicas":%d,"persistentVolumeClaimRetentionPolicy":{"whenScaled":%q}}}`, n, pvcs)
	if err := s.client.Patch(ctx, set, client.RawPatch(types.MergePatchType, patch)); err != nil {
		return fmt.Errorf("scale the StatefulSet to %d: %w", n, err)
	}
	return nil
}

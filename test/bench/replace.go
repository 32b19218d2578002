package main

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// refill registers the new member while the old Pod is still stopping, so the StatefulSet's next Pod joins on its first
// start.
func (s *byHand) refill(ctx context.Context, leader, lost memberState) error {
	id, err := s.exchange(ctx, leader, lost)
	if err != nil {
		return err
	}
	return s.promote(ctx, leader.conn, id, lost.pod.Name, lost.pod.UID)
}

// refill leaves it to the operator.
func (operated) refill(context.Context, memberState, memberState) error { return nil }

// exchange removes the lost member before it adds a learner in its slot, because etcd refuses to add a member while one
// of three is down (server/etcdserver/server.go, mayAddMember).
func (s *byHand) exchange(ctx context.Context, leader, lost memberState) (learner uint64, err error) {
	if err := s.resize(ctx, 3); err != nil {
		return 0, err
	}
	if err := removeMember(ctx, leader.conn, lost); err != nil {
		return 0, err
	}
	slot, _ := metadata.ParseSlot(clusterName, lost.pod.Name)
	return addLearner(ctx, leader.conn, s.manifest.peerURL(slot))
}

// replace force-deletes the Pod only after the member's removal is confirmed: the removal is the fence.
func (s *byHand) replace(ctx context.Context, leader, lost memberState) error {
	if err := deletePVC(ctx, s.client, &lost.pod); err != nil {
		return err
	}
	id, err := s.exchange(ctx, leader, lost)
	if err != nil {
		return err
	}
	if err := deletePod(ctx, s.client, &lost.pod, client.GracePeriodSeconds(0)); err != nil {
		return err
	}
	return s.promote(ctx, leader.conn, id, lost.pod.Name, lost.pod.UID)
}

// replace leaves it to the operator.
func (operated) replace(context.Context, memberState, memberState) error { return nil }

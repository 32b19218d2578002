package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// refill registers the new member while the old Pod is still stopping, so the StatefulSet's next Pod joins on its first
// start.
func (s *byHand) refill(ctx context.Context, leader, lost memberState) error {
	id, err := s.exchange(ctx, leader, lost.pod.Name, lost.id())
	if err != nil {
		return err
	}
	return s.promote(ctx, leader.conn, id, lost.pod.Name, lost.pod.UID)
}

// refill leaves it to the operator.
func (operated) refill(context.Context, memberState, memberState) error { return nil }

// exchange removes the lost member before it adds a learner in its slot, because etcd refuses to add a member while one
// of three is down (server/etcdserver/server.go, mayAddMember).
func (s *byHand) exchange(ctx context.Context, leader memberState, name string, id uint64) (learner uint64, err error) {
	if err := s.resize(ctx, 3); err != nil {
		return 0, err
	}
	if err := removeMember(ctx, leader.conn, name, id); err != nil {
		return 0, err
	}
	slot, _ := metadata.ParseSlot(clusterName, name)
	return addLearner(ctx, leader.conn, s.manifest.peerURL(slot))
}

// learnerTimeout is well above the time that a learner needs for the DNS cache to expire and for the large snapshot.
const learnerTimeout = 75 * time.Second

// replace also replaces a learner that does not catch up, as the operator does. The leader can send its snapshot over
// an idle connection to the dead node, and waits without a timeout (server/etcdserver/api/rafthttp/snapshot_sender.go).
func (s *byHand) replace(ctx context.Context, leader, lost memberState) error {
	pod, id := &lost.pod, lost.id()
	for {
		learner, err := s.recreate(ctx, leader, pod, id)
		if err != nil {
			return err
		}
		limited, cancel := context.WithTimeout(ctx, learnerTimeout)
		err = s.promote(limited, leader.conn, learner, pod.Name, pod.UID)
		cancel()
		if !errors.Is(err, context.DeadlineExceeded) || ctx.Err() != nil {
			return err
		}
		say("the baseline adds another learner: %v", err)
		pod, id = &corev1.Pod{}, learner
		if err := s.client.Get(ctx, client.ObjectKeyFromObject(&lost.pod), pod); err != nil {
			return fmt.Errorf("read the learner's Pod: %w", err)
		}
	}
}

// recreate returns the new learner's ID. It force-deletes the Pod only after the member's removal is confirmed: the
// removal is the fence.
func (s *byHand) recreate(ctx context.Context, leader memberState, pod *corev1.Pod, id uint64) (uint64, error) {
	if err := deletePVC(ctx, s.client, pod); err != nil {
		return 0, err
	}
	learner, err := s.exchange(ctx, leader, pod.Name, id)
	if err != nil {
		return 0, err
	}
	return learner, deletePod(ctx, s.client, pod, client.GracePeriodSeconds(0))
}

// replace leaves it to the operator.
func (operated) replace(context.Context, memberState, memberState) error { return nil }

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	corev1 "k8s.io/api/core/v1"
)

// repair measures how a follower is replaced whose node is gone for good, from its removal to a whole cluster. The time
// before the removal depends on how long Kubernetes and the operator wait for the node.
func (s *stage) repair(ctx context.Context, l *sample) (err error) {
	leader, followers, err := s.observer.leader(ctx)
	if err != nil {
		return err
	}
	operator, err := s.env.OperatorPod(ctx)
	if err != nil {
		return err
	}
	lost, err := awayFrom(operator.Spec.NodeName, followers)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, bringBack(ctx, s.env, lost.pod.Spec.NodeName)) }()
	if err := s.lose(ctx, &lost.pod); err != nil {
		return err
	}
	return s.whileWriting(ctx, l, repairDone, func(ctx context.Context) error {
		replaced := make(chan error, 1)
		go func() { replaced <- s.subject.replace(ctx, leader, lost) }()
		if err := s.observer.await(ctx, removal(lost)); err != nil {
			return errors.Join(err, <-replaced)
		}
		return s.time(ctx, l, repairDone, replacing(lost), func(context.Context) error { return <-replaced })
	})
}

// replacing is the end of the replacement of one of three members.
func replacing(lost memberState) whole {
	return whole{voters: 3, deleted: []memberState{lost}, removed: []memberState{lost}}
}

// removal is the wait until another member no longer lists the lost one.
func removal(lost memberState) wanted {
	return wanted{
		what: "removal of " + lost.pod.Name,
		pods: func(pods []corev1.Pod) ([]corev1.Pod, string) {
			return slices.DeleteFunc(pods, func(p corev1.Pod) bool { return p.Name == lost.pod.Name }), ""
		},
		etcd: func(ctx context.Context, c connection) error {
			list, err := c.MemberList(ctx)
			if err != nil {
				return err
			}
			return lacks(list.Members, lost.id())
		},
	}
}

func lacks(list []*etcdserverpb.Member, id uint64) error {
	for _, m := range list {
		if m.ID == id {
			return fmt.Errorf("member %x is still listed", id)
		}
	}
	return nil
}

package main

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// containerID of etcd: another one is another process, whatever became of the Pod. Empty before there is one.
func containerID(p *corev1.Pod) string {
	if len(p.Status.ContainerStatuses) != 1 {
		return ""
	}
	return p.Status.ContainerStatuses[0].ContainerID
}

// back is the wait for a member whose process was changed: another one runs and is ready, answers as the same member in
// the version, and reads linearizably, which it can only with all that was committed before.
func back(before memberState, version string) wanted {
	name := before.pod.Name
	return wanted{
		what: "member " + name + " back with etcd " + version,
		pods: func(pods []corev1.Pod) ([]corev1.Pod, string) {
			for _, p := range pods {
				if p.Name == name && containerID(&p) != containerID(&before.pod) && ready(&p) && p.DeletionTimestamp == nil {
					return []corev1.Pod{p}, ""
				}
			}
			return nil, "no other container of Pod " + name + " is ready"
		},
		etcd: func(ctx context.Context, c connection) error {
			now, err := c.maintenance.Status(ctx, "")
			switch {
			case err != nil:
				return err
			case now.Header.MemberId != before.id():
				return fmt.Errorf("it is member %x, not %x", now.Header.MemberId, before.id())
			case now.Version != version:
				return fmt.Errorf("it runs etcd %s, not %s", now.Version, version)
			}
			_, err = c.Get(ctx, "/bench")
			return err
		},
	}
}

// roll measures a change of all members, one after the other, while a client writes.
func (s *stage) roll(ctx context.Context, l *sample, name, version string, change func(context.Context) error) error {
	before, err := s.observer.members(ctx)
	if err != nil {
		return err
	}
	return s.timeInUse(ctx, l, name, whole{voters: 3, restarted: before, version: version}, change)
}

// minReady is the operator's default, and the baseline's minReadySeconds.
const minReady = v1alpha1.DefaultMinReadySeconds * time.Second

// roll changes all members, each when the one before it has been back for minReady. The leader is the last one, and has
// handed over before.
func (s *byHand) roll(ctx context.Context, version string, change func(context.Context, memberState) error) error {
	done := map[uint64]bool{}
	for {
		members, err := s.observer.members(ctx)
		if err != nil {
			return err
		}
		next, transferee := nextToChange(members, done)
		if next.status == nil {
			return nil
		}
		if len(done) > 0 {
			pause(ctx, minReady)
		}
		if next.leads() {
			if err := transferLeadership(ctx, next, transferee); err != nil {
				return err
			}
		}
		if err := change(ctx, next); err != nil {
			return err
		}
		if err := s.observer.await(ctx, back(next, version)); err != nil {
			return err
		}
		done[next.id()] = true
	}
}

// nextToChange is a follower that was not changed yet, then the leader; without a status when all were changed. The
// transferee is the member that leadership can go to: one that was changed already, so that it stays the leader.
func nextToChange(members []memberState, done map[uint64]bool) (next, transferee memberState) {
	leader, followers := leaderOf(members)
	for _, m := range append(followers, leader) {
		switch {
		case m.status == nil:
		case done[m.id()]:
			transferee = m
		case next.status == nil:
			next = m
		}
	}
	return next, transferee
}

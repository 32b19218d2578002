package main

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// kill deletes a follower's Pod without a grace period.
func (s *stage) kill(ctx context.Context, l *sample) error {
	_, followers, err := s.observer.leader(ctx)
	if err != nil {
		return err
	}
	return s.deletePods(ctx, l, killRevived, followers[:1], client.GracePeriodSeconds(0))
}

// deleteLeader deletes the leader's Pod gracefully, like kubectl delete.
func (s *stage) deleteLeader(ctx context.Context, l *sample) error {
	leader, _, err := s.observer.leader(ctx)
	if err != nil {
		return err
	}
	return s.deletePods(ctx, l, leaderDeleted, []memberState{leader})
}

// deleteAll deletes all Pods gracefully. The leader is always last, because the order affects how long etcd takes to
// stop.
func (s *stage) deleteAll(ctx context.Context, l *sample) error {
	leader, followers, err := s.observer.leader(ctx)
	if err != nil {
		return err
	}
	return s.deletePods(ctx, l, l.operation, append(followers, leader))
}

// deletePods measures how long the StatefulSet or the operator takes to bring the members back.
func (s *stage) deletePods(
	ctx context.Context, l *sample, name string, victims []memberState, how ...client.DeleteOption,
) error {
	w := whole{voters: max(3, len(victims)), deleted: victims}
	return s.timeInUse(ctx, l, name, w, func(ctx context.Context) error {
		for _, m := range victims {
			if err := deletePod(ctx, s.env.Client, &m.pod, how...); err != nil {
				return err
			}
		}
		return nil
	})
}

// loseVolume deletes a follower's PVC and Pod, and measures until a new member has taken its place.
func (s *stage) loseVolume(ctx context.Context, l *sample) error {
	leader, followers, err := s.observer.leader(ctx)
	if err != nil {
		return err
	}
	lost := followers[0]
	return s.timeInUse(ctx, l, volumeLost, replacing(lost), func(ctx context.Context) error {
		if err := deletePVC(ctx, s.env.Client, &lost.pod); err != nil {
			return err
		}
		if err := deletePod(ctx, s.env.Client, &lost.pod); err != nil {
			return err
		}
		return s.subject.refill(ctx, leader, lost)
	})
}

func deletePod(ctx context.Context, c client.Client, pod *corev1.Pod, how ...client.DeleteOption) error {
	if err := c.Delete(ctx, pod.DeepCopy(), append(how, client.Preconditions{UID: &pod.UID})...); err != nil {
		return fmt.Errorf("delete Pod %s: %w", pod.Name, err)
	}
	return nil
}

// deletePVC deletes the Pod's PVC, which Kubernetes keeps until the Pod is gone.
func deletePVC(ctx context.Context, c client.Client, pod *corev1.Pod) error {
	i := slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil })
	if i < 0 {
		return fmt.Errorf("the Pod %s has no PVC", pod.Name)
	}
	name := pod.Spec.Volumes[i].PersistentVolumeClaim.ClaimName
	pvc := &corev1.PersistentVolumeClaim{Namespace: pod.Namespace, Name: name}
	if err := c.Delete(ctx, pvc); err != nil {
		return fmt.Errorf("delete PVC %s: %w", name, err)
	}
	return nil
}

package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Moments of a deleted Pod, before those of its successor.
const (
	momentDeleted = "Pod deleted"
	momentGone    = "Pod gone"
)

// deletionFigures are the names in the timelines of deleted Pods, in the order in which they are printed.
func deletionFigures() []string {
	var names []string
	for _, name := range []string{killRevived, leaderDeleted, allDeleted, allDeleted + ofFive} {
		for _, moment := range []string{
			momentDeleted, momentGone, momentCreated, momentScheduled, momentRunning, momentServing,
		} {
			names = append(names, name+": "+moment)
		}
	}
	return names
}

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
	former := map[string]types.UID{}
	var serving []moment // all have one name, so the last one counts
	for _, m := range victims {
		former[m.pod.Name] = m.pod.UID
		serving = append(serving, s.observed(momentServing, wanted{pods: only(m.pod.Name, m.pod.UID), etcd: serves}))
	}
	deleted := s.podMoment(momentDeleted, former, func(p *corev1.Pod, old bool) bool {
		return !old || p.DeletionTimestamp != nil
	})
	chains := named(name+": ", [][]moment{append([]moment{deleted}, s.podMoments(former)...), serving})
	w := whole{voters: max(3, len(victims)), deleted: victims}
	t, err := s.timeInUse(ctx, l, name, w, chains, func(ctx context.Context) error {
		for _, m := range victims {
			if err := deletePod(ctx, s.env.Client, &m.pod, how...); err != nil {
				return err
			}
		}
		return nil
	})
	t.timeline(l.deleting, name+": ", t.start)
	return err
}

// loseVolume deletes a follower's PVC and Pod, and measures until a new member has taken its place.
func (s *stage) loseVolume(ctx context.Context, l *sample) error {
	leader, followers, err := s.observer.leader(ctx)
	if err != nil {
		return err
	}
	lost := followers[0]
	w, chains := s.replacing(refilled, leader, lost)
	t, err := s.timeInUse(ctx, l, volumeLost, w, chains, func(ctx context.Context) error {
		if err := deletePVC(ctx, s.env.Client, &lost.pod); err != nil {
			return err
		}
		if err := deletePod(ctx, s.env.Client, &lost.pod); err != nil {
			return err
		}
		return s.subject.refill(ctx, leader, lost)
	})
	t.timeline(l.joining, refilled, t.start)
	return err
}

// podMoments lead from the former Pods, by name, to their running successors. A new member has no former UID.
func (s *stage) podMoments(former map[string]types.UID) []moment {
	var moments []moment
	for _, uid := range former {
		if uid != "" {
			moments = []moment{s.podMoment(momentGone, former, func(_ *corev1.Pod, old bool) bool { return !old })}
		}
	}
	fresh := func(name string, is func(*corev1.Pod) bool) moment {
		return s.podMoment(name, former, func(p *corev1.Pod, old bool) bool { return p != nil && !old && is(p) })
	}
	return append(moments,
		fresh(momentCreated, func(*corev1.Pod) bool { return true }),
		fresh(momentScheduled, func(p *corev1.Pod) bool { return p.Spec.NodeName != "" }),
		fresh(momentRunning, running))
}

// podMoment is reached when the Pods of all these names are as wanted. p is nil if there is no such Pod, and old is set
// if it is still the former one.
func (s *stage) podMoment(name string, former map[string]types.UID, is func(p *corev1.Pod, old bool) bool) moment {
	return moment{name, func(ctx context.Context) (time.Time, error) {
		err := repeat(ctx, name, func(ctx context.Context) error {
			pods, err := s.observer.list(ctx)
			if err != nil {
				return err
			}
			for podName, uid := range former {
				var pod *corev1.Pod
				if i := slices.IndexFunc(pods, func(p corev1.Pod) bool { return p.Name == podName }); i >= 0 {
					pod = &pods[i]
				}
				if !is(pod, pod != nil && pod.UID == uid) {
					return errNotYet
				}
			}
			return nil
		})
		return time.Now(), err
	}}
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
	pvc := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: name}}
	if err := c.Delete(ctx, pvc); err != nil {
		return fmt.Errorf("delete PVC %s: %w", name, err)
	}
	return nil
}

package main

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// progress of a change of all members, one after the other.
type progress struct {
	// changing tells that a member was changed and is not back yet, and left how many have yet to be changed.
	changing bool
	left     int
}

// progressOf compares the Pods with those from before the change. A Pod's own generation tells that its image was
// changed; the kubelet ends the container later.
func progressOf(before []memberState, pods []corev1.Pod) progress {
	now := map[string]*corev1.Pod{}
	for i := range pods {
		now[pods[i].Name] = &pods[i]
	}
	var p progress
	for _, m := range before {
		pod, found := now[m.pod.Name]
		changed := !found || pod.UID != m.pod.UID || pod.DeletionTimestamp != nil || pod.Generation != m.pod.Generation
		switch {
		case !changed:
			p.left++
		case !found || pod.DeletionTimestamp != nil || containerID(pod) == containerID(&m.pod) || !ready(pod):
			p.changing = true
		}
	}
	return p
}

// deciding adds up, until ctx ends, how long no member is changing while some are left. That is what the side takes to
// decide: the rest is up to kubelets and etcd, which differ from run to run by more than the sides do.
func (o *observer) deciding(ctx context.Context, before []memberState) <-chan time.Duration {
	sum := make(chan time.Duration, 1)
	go func() {
		var total time.Duration
		for last := time.Now(); ctx.Err() == nil; pause(ctx, tick/4) {
			pods, err := o.list(ctx)
			now := time.Now()
			if p := progressOf(before, pods); err == nil && !p.changing && p.left > 0 {
				total += now.Sub(last)
			}
			last = now
		}
		sum <- total
	}()
	return sum
}

package framework

import (
	"context"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// readyPods lists the ready members again only after one of their Pods has changed. A fast writer would otherwise load
// the API server, and count its delays as pauses of etcd.
type readyPods struct {
	members *Members
	pods    []corev1.Pod
	// While watching, current is set by a list and cleared by a change.
	watching, current atomic.Bool
}

// watchReadyPods follows the members' Pods until the context ends.
func (m *Members) watchReadyPods(ctx context.Context) *readyPods {
	r := &readyPods{members: m}
	go func() {
		for ctx.Err() == nil {
			r.watch(ctx)
			select {
			case <-ctx.Done():
			case <-time.After(slowInterval):
			}
		}
	}()
	return r
}

func (r *readyPods) watch(ctx context.Context) {
	cluster := r.members.cluster
	changes, err := r.members.env.Client.Watch(ctx, &corev1.PodList{}, client.InNamespace(cluster.Namespace),
		client.MatchingLabels(metadata.Selector(cluster.Name)))
	if err != nil {
		return // without a watch, every call lists the Pods
	}
	defer changes.Stop()
	r.current.Store(false)
	r.watching.Store(true)
	defer r.watching.Store(false)
	for range changes.ResultChan() {
		r.current.Store(false)
	}
}

// list is for one goroutine only.
func (r *readyPods) list(ctx context.Context) (_ []corev1.Pod, err error) {
	if wasCurrent := r.current.Swap(true); wasCurrent && r.watching.Load() {
		return r.pods, nil
	}
	if r.pods, err = r.members.ready(ctx); err != nil {
		r.current.Store(false)
	}
	return r.pods, err
}

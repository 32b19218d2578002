package main

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/framework/source"
)

// part is a part of the pause. It ends when a watch on the Kubernetes API first shows an object in a certain state.
type part struct {
	name string
	ends func(runtime.Object) bool
}

func parts() []part {
	first := metadata.MemberName(clusterName, 0)
	pod := func(is func(*corev1.Pod) bool) func(runtime.Object) bool {
		return func(obj runtime.Object) bool { p, ok := obj.(*corev1.Pod); return ok && is(p) }
	}
	return []part{
		{"Copy and restore, until the status asks to stop the source", func(obj runtime.Object) bool {
			c, ok := obj.(*v1alpha1.EtcdCluster)
			return ok && c.Status.TakeOver != nil && c.Status.TakeOver.CopiedRevision != nil
		}},
		{"The plugin reacts, until an old Pod is being deleted", pod(func(p *corev1.Pod) bool {
			return strings.HasPrefix(p.Name, source.Name) && p.DeletionTimestamp != nil
		})},
		{"The source stops, until the first member has a Pod", pod(func(p *corev1.Pod) bool { return p.Name == first })},
		{"The member starts, until its Pod is ready", pod(func(p *corev1.Pod) bool {
			return p.Name == first && framework.PodReady(p)
		})},
	}
}

func partNames() []string {
	var names []string
	for _, p := range parts() {
		names = append(names, p.name)
	}
	return append(names, "The Service and the client follow, until the first write")
}

// timeline has the time at which each part ended.
type timeline struct {
	mu    sync.Mutex
	ended map[string]time.Time
}

// observe watches the namespace until the context ends.
func observe(ctx context.Context, env *framework.Environment, namespace string) (*timeline, error) {
	c, err := client.NewWithWatch(env.Config, client.Options{Scheme: env.Client.Scheme()})
	if err != nil {
		return nil, fmt.Errorf("watch the move: %w", err)
	}
	t := &timeline{ended: map[string]time.Time{}}
	for _, list := range []client.ObjectList{&corev1.PodList{}, &v1alpha1.EtcdClusterList{}} {
		w, err := c.Watch(ctx, list, client.InNamespace(namespace))
		if err != nil {
			return nil, fmt.Errorf("watch the move: %w", err)
		}
		go t.record(w)
	}
	return t, nil
}

func (t *timeline) record(w watch.Interface) {
	for event := range w.ResultChan() {
		t.mu.Lock()
		for _, p := range parts() {
			if t.ended[p.name].IsZero() && p.ends(event.Object) {
				t.ended[p.name] = time.Now()
			}
		}
		t.mu.Unlock()
	}
}

// split divides the pause into its parts.
func (t *timeline) split(from, to time.Time) ([]time.Duration, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var lengths []time.Duration
	for _, p := range parts() {
		end, seen := t.ended[p.name]
		if !seen {
			return nil, fmt.Errorf("the watch did not show the end of this part: %s", p.name)
		}
		lengths, from = append(lengths, end.Sub(from)), end
	}
	return append(lengths, to.Sub(from)), nil
}

package main

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/framework/source"
)

// The milestones that the figures need, or that no watch event marks.
const (
	copyWritten = "The copy is on the volume"
	memberReady = "The first member is ready"
)

// milestone is reached when a watch on the Kubernetes API first shows an object in a certain state.
type milestone struct {
	name    string
	reached func(watch.Event) bool
}

func milestones() []milestone {
	pod := func(prefix string, is func(*corev1.Pod) bool) func(watch.Event) bool {
		return func(e watch.Event) bool {
			p, ok := e.Object.(*corev1.Pod)
			return ok && strings.HasPrefix(p.Name, prefix) && is(p)
		}
	}
	first, holder := metadata.MemberName(clusterName, 0), clusterName+"-"+metadata.ComponentHolder
	deleted := func(p *corev1.Pod) bool { return p.DeletionTimestamp != nil }
	return []milestone{
		{copyWritten, func(watch.Event) bool { return false }},
		{"The kubelet reports the copy", func(e watch.Event) bool { return finalCopy(e) != nil }},
		{"The status asks to stop the source", func(e watch.Event) bool {
			c, ok := e.Object.(*v1alpha1.EtcdCluster)
			return ok && c.Status.TakeOver != nil && c.Status.TakeOver.CopiedRevision != nil
		}},
		{"An old Pod is being deleted", pod(source.Name, deleted)},
		{"The first member has a Pod", pod(first, func(*corev1.Pod) bool { return true })},
		{"Its container runs", pod(first, func(p *corev1.Pod) bool { return p.Status.Phase == corev1.PodRunning })},
		{"The source is silent, and the lock is released", pod(holder, deleted)},
		{memberReady, pod(first, framework.PodReady)},
	}
}

// finalCopy returns the report of the copy behind the fence, if the event shows it.
func finalCopy(e watch.Event) *podresult.SourceReport {
	p, ok := e.Object.(*corev1.Pod)
	if !ok || p.Labels[metadata.ComponentLabel] != metadata.ComponentSalvage {
		return nil
	}
	if r := jobs.ParseSeedPod(p).Report; r != nil && r.Source != nil && r.Source.Fenced {
		return r.Source
	}
	return nil
}

// timeline has the time of the fence, by the clock of the Pod that set it, and of each milestone after it.
type timeline struct {
	mu      sync.Mutex
	fenced  time.Time
	reached map[string]time.Time
}

// observe watches the namespace until the context ends.
func observe(ctx context.Context, env *framework.Environment, namespace string) (*timeline, error) {
	c, err := client.NewWithWatch(env.Config, client.Options{Scheme: env.Client.Scheme()})
	if err != nil {
		return nil, fmt.Errorf("watch the move: %w", err)
	}
	t := &timeline{reached: map[string]time.Time{}}
	for _, list := range []client.ObjectList{&corev1.PodList{}, &v1alpha1.EtcdClusterList{}} {
		w, err := c.Watch(ctx, list, client.InNamespace(namespace))
		if err != nil {
			return nil, fmt.Errorf("watch the move: %w", err)
		}
		go func() {
			for event := range w.ResultChan() {
				t.record(event, time.Now())
			}
		}()
	}
	return t, nil
}

func (t *timeline) record(event watch.Event, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if c := finalCopy(event); c != nil {
		t.fenced, t.reached[copyWritten] = c.FencedAt, c.FencedAt.Add(c.Took)
	}
	if _, isPod := event.Object.(*corev1.Pod); isPod && t.fenced.IsZero() {
		return // a holder may be replaced before the fence
	}
	for _, m := range milestones() {
		if t.reached[m.name].IsZero() && m.reached(event) {
			t.reached[m.name] = now
		}
	}
}

// sinceFence returns how long after the fence each milestone was reached.
func (t *timeline) sinceFence() (map[string]time.Duration, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	times := map[string]time.Duration{}
	for _, m := range milestones() {
		at, seen := t.reached[m.name]
		if !seen {
			return nil, fmt.Errorf("the watch did not show this milestone: %s", m.name)
		}
		times[m.name] = at.Sub(t.fenced)
	}
	return times, nil
}

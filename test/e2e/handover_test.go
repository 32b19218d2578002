//go:build e2e

package e2e

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// watchHandover follows the Pods of a restore or takeover. The result checks that from the end of the copy until the
// first member ran, the new PVC always had a Pod for which Kubernetes keeps a volume attached.
func (w *world) watchHandover() (check func()) {
	w.t.Helper()
	ctx, cancel := context.WithCancel(w.ctx)
	w.t.Cleanup(cancel)
	watcher, err := client.NewWithWatch(w.Config, client.Options{Scheme: w.Client.Scheme()})
	w.must(err)
	events, err := watcher.Watch(ctx, &corev1.PodList{}, client.InNamespace(w.namespace))
	w.must(err)
	outcome := make(chan string, 1)
	go func() { outcome <- judgeHandover(events) }()
	return func() {
		w.t.Helper()
		cancel()
		if why := <-outcome; why != "" {
			w.t.Error(why)
		}
	}
}

func judgeHandover(events watch.Interface) string {
	pods, filled := map[types.UID]*corev1.Pod{}, ""
	for event := range events.ResultChan() {
		pod, ok := event.Object.(*corev1.Pod)
		if !ok {
			continue
		}
		if pods[pod.UID] = pod; event.Type == watch.Deleted {
			delete(pods, pod.UID)
		}
		component := pod.Labels[metadata.ComponentLabel]
		if r := jobs.ParseSeedPod(pod).Report; component == metadata.ComponentSalvage && r != nil &&
			(r.Source == nil || r.Source.Fenced) {
			filled = dataPVC(pod)
		}
		used := false
		for _, p := range pods {
			used = used || dataPVC(p) == filled && p.Spec.NodeName != "" && !member.IsFinished(p)
		}
		switch {
		case filled == "":
		case !used:
			return "no Pod uses PVC " + filled + " after an event for Pod " + pod.Name + ", so a cloud would detach it"
		case component == metadata.ComponentMember && dataPVC(pod) == filled && pod.Status.Phase == corev1.PodRunning:
			return ""
		}
	}
	return "the watch did not show a copy and its first member"
}

func dataPVC(pod *corev1.Pod) string {
	i := slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.Name == member.DataVolume && v.PersistentVolumeClaim != nil
	})
	if i < 0 {
		return ""
	}
	return pod.Spec.Volumes[i].PersistentVolumeClaim.ClaimName
}

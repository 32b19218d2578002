package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/etcdmodel"
)

// fault is everything that is wrong at one time. The zero value is nothing.
type fault struct {
	// zoneSilent drops all packets of the first zone. zoneMarked means that Kubernetes has noticed.
	zoneSilent, zoneMarked bool
	// unreachable clusters and their archivers work, but drop the operator's packets.
	unreachable, uploadsFail share
}

// share selects clusters by their position in their group.
type share []int

func (s share) has(cluster int) bool { return slices.Contains(s, cluster%group) }

func (f *fault) silences(pod *corev1.Pod) bool { return f.zoneSilent && placeOf(pod)%zones == 0 }

// inject replaces the current fault.
func (w *world) inject(ctx context.Context, f fault) error {
	var pods corev1.PodList
	if err := w.client.List(ctx, &pods); err != nil {
		return fmt.Errorf("list the Pods: %w", err)
	}
	before := w.fault.Swap(&f)
	for _, pod := range pods.Items {
		if err := (kubelets{w}).container(&pod).wire.set(f.silences(&pod) || f.unreachable.has(clusterOf(&pod))); err != nil {
			return fmt.Errorf("cut off Pod %s: %w", pod.Name, err)
		}
		if f.silences(&pod) != before.silences(&pod) && !isArchiver(&pod) {
			e := w.ensemble(key(clusterOf(&pod)).String())
			e.change(func(m *etcdmodel.Model) { m.Partition(string(pod.UID), f.silences(&pod)) })
			w.changed <- event.GenericEvent{Object: &pod}
		}
	}
	if f.zoneMarked == before.zoneMarked {
		return nil
	}
	return w.markZone(ctx, f.zoneMarked, slices.DeleteFunc(pods.Items, func(p corev1.Pod) bool { return !f.silences(&p) }))
}

// markZone does what the node lifecycle controller does to the first zone's nodes, and to the Pods that are down.
func (w *world) markZone(ctx context.Context, down bool, pods []corev1.Pod) error {
	setReady := func(obj client.Object, status corev1.ConditionStatus) error {
		return w.client.Status().Patch(ctx, obj, client.RawPatch(types.StrategicMergePatchType, fmt.Appendf(nil,
			`{"status":{"conditions":[{"type":"Ready","status":%q,"lastTransitionTime":%q}]}}`,
			status, time.Now().UTC().Format(time.RFC3339))))
	}
	status := map[bool]corev1.ConditionStatus{true: corev1.ConditionUnknown, false: corev1.ConditionTrue}[down]
	return errors.Join(inParallel(w.nodes/zones, func(n int) error {
		return setReady(&corev1.Node{Name: nodeName(n * zones)}, status)
	}), inParallel(len(pods), func(n int) error { return setReady(&pods[n], corev1.ConditionFalse) }))
}

// checkStatus returns an error unless the status of a cluster, its archive and its user shows the current fault.
func (w *world) checkStatus(ctx context.Context, n int) error {
	c, a, u, f := &v1alpha1.EtcdCluster{}, &v1alpha1.EtcdArchive{}, &v1alpha1.EtcdUser{}, w.fault.Load()
	for _, obj := range []client.Object{c, a, u} {
		if err := w.client.Get(ctx, key(n), obj, client.UnsafeDisableDeepCopy); err != nil {
			return err
		}
	}
	expect := func(obj client.Object, conditions []metav1.Condition, kind string, want bool) error {
		is := meta.FindStatusCondition(conditions, kind)
		if is == nil || is.ObservedGeneration != obj.GetGeneration() || (is.Status == metav1.ConditionTrue) != want {
			return fmt.Errorf("%T %s: %s should be %t: %v", obj, obj.GetName(), kind, want, is)
		}
		return nil
	}
	reachable, degraded := !f.unreachable.has(n), f.zoneSilent && !isBystander(n)
	archives := reachable && !f.uploadsFail.has(n) && (!f.zoneSilent || place(n, 0)%zones != 0)
	errs := []error{
		expect(c, c.Status.Conditions, v1alpha1.ConditionAvailable, reachable),
		expect(c, c.Status.Conditions, v1alpha1.ConditionReady, reachable && !degraded),
		expect(a, a.Status.Conditions, v1alpha1.ConditionReady, archives),
		expect(u, u.Status.Conditions, v1alpha1.ConditionReady, true),
	}
	if reachable {
		errs = append(errs, expect(c, c.Status.Conditions, v1alpha1.ConditionDegraded, degraded))
	}
	return errors.Join(errs...)
}

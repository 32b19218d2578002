package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/importer"
	"github.com/quorate/quorate/internal/plugin/view"
)

// changeTime bounds a group of changes that an interruption must not split.
const changeTime = 10 * time.Second

// stop stops the source. The operator then leads its Services to the new members.
func (a *adopter) stop(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), changeTime)
	defer cancel()
	if err := a.stoppable(ctx); err != nil {
		return err
	}
	a.stopping, a.undone = true, false
	remove := func() error { return a.deletePods(ctx, a.source.Client, anyPod) }
	scale := func() error { return a.changeSet(ctx, a.stoppedSet) }
	// The Pods are deleted before the StatefulSet is scaled: it would give them their full grace period, which the
	// kubelet does not shorten. If the scaling fails, they come back fenced.
	first, second := remove, scale
	if a.old.ephemeral() {
		first, second = scale, remove // they would come back empty, and accept writes
	}
	if err := first(); err != nil {
		return err
	}
	if err := second(); err != nil {
		return err
	}
	a.stopped = true
	if err := a.eachPod(ctx, a.source.Client, func(pod *corev1.Pod) error { return a.deselect(ctx, pod) }); err != nil {
		a.say("Clients may take longer to reconnect: " + err.Error())
	}
	return nil
}

// deselect takes a terminating Pod out of the source's Services. Otherwise DNS and kube-proxy lead to it until after
// its address is gone, and a Go client that connects then waits for 20 s (gRPC's minConnectTimeout).
func (a *adopter) deselect(ctx context.Context, pod *corev1.Pod) error {
	edited := pod.DeepCopy()
	for _, svc := range a.old.services {
		maps.DeleteFunc(edited.Labels, func(key, value string) bool { return svc.Spec.Selector[key] == value })
	}
	if pod.DeletionTimestamp == nil || maps.Equal(pod.Labels, edited.Labels) {
		return nil
	}
	return client.IgnoreNotFound(patchTo(ctx, a.source.Client, pod, edited))
}

func (a *adopter) stoppedSet(s *appsv1.StatefulSet) *appsv1.StatefulSet {
	return importer.Stopped(s, a.cluster.Name)
}

func anyPod(*corev1.Pod) bool { return true }

// deletePods gives the source's Pods a second to stop. That is safe behind the fence, and only their end makes clients
// reconnect: etcd would keep their streams open for seven more seconds.
func (a *adopter) deletePods(ctx context.Context, c client.Client, which func(*corev1.Pod) bool) error {
	return a.eachPod(ctx, c, func(pod *corev1.Pod) error {
		if !which(pod) {
			return nil
		}
		if err := c.Delete(ctx, pod, client.GracePeriodSeconds(1)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete Pod %s: %w", pod.Name, err)
		}
		return nil
	})
}

// eachPod calls do for each Pod of the StatefulSet, until it fails.
func (a *adopter) eachPod(ctx context.Context, c client.Client, do func(*corev1.Pod) error) error {
	selector, err := metav1.LabelSelectorAsSelector(a.old.set.Spec.Selector)
	if err != nil {
		return fmt.Errorf("read the selector of StatefulSet %s: %w", a.old.set.Name, err)
	}
	var pods corev1.PodList
	err = c.List(ctx, &pods, client.InNamespace(a.namespace), client.MatchingLabelsSelector{Selector: selector})
	if err != nil {
		return fmt.Errorf("list the Pods of StatefulSet %s: %w", a.old.set.Name, err)
	}
	for i := range pods.Items {
		if pod := &pods.Items[i]; metav1.IsControlledBy(pod, a.old.set) {
			if err := do(pod); err != nil {
				return err
			}
		}
	}
	return nil
}

// moveManager is the field manager of the changes to the source's StatefulSet.
const moveManager = "kubectl-quorate-adopt"

// changeSet applies an edit to the current StatefulSet. It then gives up the fields that it has changed, or the next
// server-side apply, such as an upgrade with Helm 4, would fail with a conflict.
func (a *adopter) changeSet(ctx context.Context, edit func(*appsv1.StatefulSet) *appsv1.StatefulSet) error {
	set, err := a.statefulSet(ctx, a.old.set.Name)
	if err != nil {
		return err
	}
	c, edited := client.WithFieldOwner(a.source.Client, moveManager), edit(set)
	if !equality.Semantic.DeepEqual(set, edited) {
		if err := patchTo(ctx, c, set, edited); err != nil {
			return err
		}
		a.old.set = edited
		a.sayAgain(fmt.Sprintf("Scaled StatefulSet %s to %d", set.Name, *edited.Spec.Replicas))
	}
	released := edited.DeepCopy()
	released.ManagedFields = slices.DeleteFunc(released.ManagedFields, func(e metav1.ManagedFieldsEntry) bool {
		return e.Manager == moveManager
	})
	if len(released.ManagedFields) == len(edited.ManagedFields) {
		return nil
	}
	return patchTo(ctx, c, edited, released)
}

// emptied reports whether a run has stopped a source that kept its data in its Pods.
func (a *adopter) emptied() bool {
	return a.old.ephemeral() && importer.ChangedFor(a.old.set, a.cluster.Name) && importer.IsStopped(a.old.set)
}

// undo puts back what any run changed for this cluster. The caller knows that the copy will never start.
func (a *adopter) undo(ctx context.Context) error {
	if a.undone {
		return nil
	}
	if a.emptied() {
		return fmt.Errorf("the takeover was canceled after StatefulSet %s was stopped, which deleted its data. It is not "+
			"started again, because clients would write to an empty etcd. The PVC of %s has the only copy, so delete "+
			"nothing, and see: kubectl quorate explain take-over/the-source-lost-its-data", a.old.set.Name, a.cluster.Name)
	}
	err := a.restartSource(ctx)
	a.undone, a.stopping, a.stopped, a.secured = err == nil, false, false, false
	return err
}

// restartSource starts the StatefulSet again, if a run has stopped it.
func (a *adopter) restartSource(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), changeTime)
	defer cancel()
	// The Services come first, because the members find each other through one of them.
	restored := a.restoreSelectors(ctx)
	if a.old.set == nil {
		return restored
	}
	err := a.changeSet(ctx, func(s *appsv1.StatefulSet) *appsv1.StatefulSet {
		if !importer.ChangedFor(s, a.cluster.Name) {
			return s
		}
		return importer.Restarted(s)
	})
	if err == nil && !importer.IsStopped(a.old.set) {
		// A StatefulSet does not replace Pods that have never been ready.
		err = a.deletePods(ctx, a.source.Client, func(pod *corev1.Pod) bool { return importer.IsGated(&pod.Spec) })
	}
	return errors.Join(restored, err)
}

// restoreSelectors undoes the switch of an earlier release of this plugin, which changed the Services themselves.
func (a *adopter) restoreSelectors(ctx context.Context) error {
	var problems []error
	for i, known := range a.old.services {
		svc := &corev1.Service{}
		err := a.source.Client.Get(ctx, client.ObjectKeyFromObject(known), svc)
		if err == nil && importer.ChangedFor(svc, a.cluster.Name) {
			original := importer.Original(svc)
			if err = patchTo(ctx, a.source.Client, svc, original); err == nil {
				a.old.services[i] = original
				a.sayAgain(fmt.Sprintf("Service %s leads to the source again", svc.Name))
			}
		}
		problems = append(problems, client.IgnoreNotFound(err))
	}
	return errors.Join(problems...)
}

// keepStopped gives a source that someone else has stopped its scheduling gate. It returns an error if the source
// runs: someone may have returned to it and lifted the fence, so it is not stopped again.
func (a *adopter) keepStopped(ctx context.Context) error {
	if a.old.set == nil {
		if hasReason(a.cluster, v1alpha1.ReasonSourceRunning) {
			return stuck(a.headline())
		}
		return nil
	}
	set, err := a.statefulSet(ctx, a.old.set.Name)
	if err != nil {
		return err
	}
	if !importer.IsStopped(set) {
		return fmt.Errorf("the data was taken over by %s, but StatefulSet %s is running, so its clients may read outdated "+
			"data. Unless you have returned to it on purpose, stop it again:\n  kubectl -n %s scale statefulset %[2]s "+
			"--replicas=0\n  %[4]s", a.cluster.Name, set.Name, set.Namespace, a.again())
	}
	return a.changeSet(ctx, a.stoppedSet)
}

// unswitched returns the aliases that do not lead to the members as an error. Only the operator decides that.
func (a *adopter) unswitched() error {
	var problems []error
	for _, wait := range a.cluster.Status.Waits {
		if wait.Reason == v1alpha1.ReasonAliasNotSwitched {
			problems = append(problems, fmt.Errorf("the data was taken over, but %s. %s", view.Clean(wait.Message),
				view.Clean(ptr.Deref(wait.Action, ""))))
		}
	}
	return errors.Join(problems...)
}

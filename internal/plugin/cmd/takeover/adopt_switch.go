package takeover

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/cli"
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
	if err := a.findNodes(ctx); err != nil {
		return err
	}
	a.stopping, a.undone = true, false
	remove := func() error { return a.deletePods(ctx, a.Source.Client, anyPod) }
	scale := func() error { return a.changeSet(ctx, a.stoppedSet) }
	// The Pods are deleted before the StatefulSet is scaled: it would give them their full grace period, which the
	// kubelet does not shorten. If the scaling fails, they come back fenced.
	first, second := remove, scale
	if a.old.ephemeral() || a.old.source.OnNodes() {
		first, second = scale, remove // they could come back empty, and accept writes
	}
	if err := first(); err != nil {
		return err
	}
	if err := second(); err != nil {
		return err
	}
	// A Pod that came back in between would stay if Argo CD resets the replicas at once.
	err := a.deletePods(ctx, a.Source.Client, func(pod *corev1.Pod) bool {
		return pod.DeletionTimestamp == nil && !importer.IsGated(&pod.Spec)
	})
	if err != nil {
		return err
	}
	a.stopped = true
	if err := a.eachPod(ctx, a.Source.Client, func(pod *corev1.Pod) error { return a.deselect(ctx, pod) }); err != nil {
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
	return client.IgnoreNotFound(patchTo(ctx, a.Source.Client, pod, edited))
}

func (a *adopter) stoppedSet(s *appsv1.StatefulSet) *appsv1.StatefulSet {
	return importer.Stopped(s, a.cluster.Name, a.old.nodes)
}

// findNodes finds the nodes whose disks have the source's data, while its Pods still run.
func (a *adopter) findNodes(ctx context.Context) error {
	if !a.old.source.OnNodes() {
		return nil
	}
	return a.eachPod(ctx, a.Source.Client, func(pod *corev1.Pod) error {
		if node := pod.Spec.NodeName; node != "" && !slices.Contains(a.old.nodes, node) {
			a.old.nodes = append(a.old.nodes, node)
		}
		return nil
	})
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
	err = c.List(ctx, &pods, client.InNamespace(a.Namespace), client.MatchingLabelsSelector{Selector: selector})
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

// keepStopped gives a source that someone else has stopped its scheduling gate. It returns an error if the source
// runs: someone may have returned to it and lifted the fence, so it is not stopped again.
func (a *adopter) keepStopped(ctx context.Context) error {
	if a.old.set == nil {
		if hasReason(a.cluster, v1alpha1.ReasonSourceRunning) {
			return cli.Stuck(a.headline())
		}
		return nil
	}
	set, err := statefulSet(ctx, a.Plugin, a.old.set.Name)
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

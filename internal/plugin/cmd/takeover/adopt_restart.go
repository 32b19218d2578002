package takeover

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/plugin/importer"
	"github.com/quorate/quorate/internal/plugin/view"
)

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
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), changeTime)
	defer cancel()
	err := a.startSource(ctx)
	if err == nil && a.old.set != nil {
		err = a.changeStopped(ctx, importer.Released)
	}
	a.undone = err == nil
	return err
}

// startSource starts the StatefulSet again, if a run has stopped it. Call it until the source responds.
func (a *adopter) startSource(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), changeTime)
	defer cancel()
	a.stopping, a.stopped, a.secured = false, false, false
	// The Services come first, because the members find each other through one of them.
	prepared := a.restoreSelectors(ctx)
	if a.old.set == nil {
		return prepared
	}
	if a.started.IsZero() && importer.IsStopped(a.old.set) {
		a.started = a.Source.Now()
	}
	if stageOf(a.cluster) == v1alpha1.TakeOverCanceling || stageOf(a.cluster) == v1alpha1.TakeOverRollingBack {
		prepared = errors.Join(prepared, a.publishUnready(ctx, false))
	}
	err := a.changeStopped(ctx, importer.Restarted)
	if err == nil && !importer.IsStopped(a.old.set) {
		err = a.replaceGated(ctx)
	}
	return errors.Join(prepared, err)
}

// changeStopped edits the StatefulSet if a run has stopped it, and has not released it yet.
func (a *adopter) changeStopped(ctx context.Context, edit func(*appsv1.StatefulSet) *appsv1.StatefulSet) error {
	return a.changeSet(ctx, func(s *appsv1.StatefulSet) *appsv1.StatefulSet {
		if !importer.ChangedFor(s, a.cluster.Name) {
			return s
		}
		return edit(s)
	})
}

// replaceGated deletes the Pods that have the gate, which a StatefulSet never replaces by itself. Once all Pods exist
// without it, the StatefulSet is released, so that an interruption leaves nothing behind.
func (a *adopter) replaceGated(ctx context.Context) error {
	var free int32
	err := a.deletePods(ctx, a.Source.Client, func(pod *corev1.Pod) bool {
		if importer.IsGated(&pod.Spec) {
			return true
		}
		if pod.DeletionTimestamp == nil {
			free++
		}
		if why := member.PodWaiting(pod); why != "" && a.Source.Now().Sub(pod.CreationTimestamp.Time) > noteworthy {
			a.say(fmt.Sprintf("The source's Pod %s is not running: %s", pod.Name, view.Clean(why)))
		}
		return false
	})
	if err != nil || free < importer.Replicas(a.old.set) {
		return err
	}
	return a.changeStopped(ctx, importer.Released)
}

// publishUnready lets the names of the fenced Pods resolve, which the members and the operator need.
func (a *adopter) publishUnready(ctx context.Context, dryRun bool) error {
	svc := a.old.source.HidingService()
	if svc == nil {
		return nil
	}
	c, published := client.WithFieldOwner(a.Source.Client, adoptManager), svc.DeepCopy()
	if dryRun {
		c = client.NewDryRunClient(c)
	}
	published.Spec.PublishNotReadyAddresses = true
	if err := patchTo(ctx, c, svc, published); err != nil {
		return fmt.Errorf("the source cannot be reached unless its Service has publishNotReadyAddresses: %w", err)
	}
	if dryRun {
		return nil
	}
	*svc = *published
	a.say("Set publishNotReadyAddresses in Service " + svc.Name)
	return a.disown(ctx, published)
}

// restoreSelectors undoes a switch of format 4, which changed the Services themselves.
func (a *adopter) restoreSelectors(ctx context.Context) error {
	var problems []error
	for i, known := range a.old.services {
		svc := &corev1.Service{}
		err := a.Source.Client.Get(ctx, client.ObjectKeyFromObject(known), svc)
		if err == nil && importer.ChangedFor(svc, a.cluster.Name) {
			original := importer.Original(svc)
			if err = patchTo(ctx, a.Source.Client, svc, original); err == nil {
				a.old.services[i] = original
				a.sayAgain(fmt.Sprintf("Service %s leads to the source again", svc.Name))
			}
		}
		problems = append(problems, client.IgnoreNotFound(err))
	}
	return errors.Join(problems...)
}

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/plugin/importer"
)

// oldCluster is the source of a takeover, as far as it is in the new cluster's namespace.
type oldCluster struct {
	// set is nil if the user has to stop the source.
	set    *appsv1.StatefulSet
	source importer.Source
	// pods run the source if no StatefulSet does.
	pods []corev1.Pod
	// services are those to switch, each with the source's client port.
	services []oldService
	// others lead to the source too, but are not aliases of the new cluster.
	others []string
}

// ephemeral reports whether stopping the source deletes its data.
func (o oldCluster) ephemeral() bool { return o.set != nil && !o.source.KeepsData() }

type oldService struct {
	*corev1.Service
	port importer.Port
}

// findOld finds the objects of the source. named is the StatefulSet that the user chose, if any.
func (p *plugin) findOld(ctx context.Context, c *v1alpha1.EtcdCluster, named string) (oldCluster, error) {
	var old oldCluster
	services, err := p.services(ctx)
	if err != nil {
		return old, err
	}
	if named != "" {
		old.set, err = p.statefulSet(ctx, named)
	} else {
		old.set, err = p.setBehind(ctx, c, services)
	}
	if err != nil {
		return old, err
	}
	aliases := ptr.Deref(c.Spec.ClientService, v1alpha1.ClientServiceSpec{}).Aliases
	if old.set != nil {
		old.source = p.withConfigMaps(ctx, importer.Source{StatefulSet: old.set, Services: services})
		for _, svc := range old.source.ClientServices() {
			if slices.Contains(aliases, svc.Name) || importer.ChangedFor(&svc, c.Name) {
				old.services = append(old.services, oldService{&svc, old.source.ClientPort()})
			} else {
				old.others = append(old.others, svc.Name)
			}
		}
		return old, nil
	}
	var pods corev1.PodList
	p.optional(p.source.Client.List(ctx, &pods, client.InNamespace(p.namespace)))
	old.pods = importer.PodsBehind(c.Spec.Adopt.Endpoints, services, pods.Items)
	for _, svc := range services {
		// Without a selector, its endpoints are someone else's to change. With our label, it is the operator's.
		if slices.Contains(aliases, svc.Name) && len(svc.Spec.Selector) > 0 && svc.Labels[metadata.LabelCluster] == "" {
			old.services = append(old.services, oldService{&svc, importer.GuessPort(&svc)})
		}
	}
	return old, nil
}

// setBehind returns the StatefulSet that the endpoints lead to, or else the one that an earlier run stopped. It is
// nil if there is none in this namespace.
func (p *plugin) setBehind(
	ctx context.Context, c *v1alpha1.EtcdCluster, services []corev1.Service,
) (*appsv1.StatefulSet, error) {
	var list appsv1.StatefulSetList
	if err := p.source.Client.List(ctx, &list, client.InNamespace(p.namespace)); err != nil {
		return nil, fmt.Errorf("list StatefulSets: %w", err)
	}
	sets := slices.DeleteFunc(slices.Clone(list.Items), func(s appsv1.StatefulSet) bool {
		return !importer.Behind(c.Spec.Adopt.Endpoints, services, &s)
	})
	if len(sets) == 0 {
		sets = slices.DeleteFunc(list.Items, func(s appsv1.StatefulSet) bool { return !importer.ChangedFor(&s, c.Name) })
	}
	switch len(sets) {
	case 0:
		return nil, nil
	case 1:
		return &sets[0], nil
	default:
		return nil, fmt.Errorf("spec.adopt.endpoints lead to StatefulSets %s and %s: choose one with --statefulset",
			sets[0].Name, sets[1].Name)
	}
}

// stoppable returns why the StatefulSet, as it is now, must not be stopped.
func (a *adopter) stoppable(ctx context.Context) error {
	if a.old.set == nil {
		return nil
	}
	set, err := a.statefulSet(ctx, a.old.set.Name)
	if err != nil {
		return err
	}
	a.old.set, a.old.source.StatefulSet = set, set
	// Until the trial has found the members, no takeover can begin.
	t, spec := a.cluster.Status.TakeOver, a.cluster.Spec.Adopt
	if t != nil && spec != nil && !a.old.source.Runs(spec.Endpoints, t.Members) {
		return fmt.Errorf("StatefulSet %s does not seem to run the source: spec.adopt.endpoints must lead to its etcd "+
			"container, or its Pods must have the members' names", set.Name)
	}
	return a.old.source.Refusal()
}

// check tries every change of the takeover as a dry run, so that neither RBAC nor admission stops it during the pause.
func (a *adopter) check(ctx context.Context) error {
	if err := a.stoppable(ctx); err != nil {
		return err
	}
	w, err := a.watchCluster(ctx, client.ObjectKeyFromObject(a.cluster))
	if err == nil {
		w.Stop()
	}
	dry := client.NewDryRunClient(a.source.Client)
	problems := []error{err, patchTo(ctx, dry, a.cluster, a.cluster.DeepCopy())}
	if set := a.old.set; set != nil {
		problems = append(problems, a.deletePods(ctx, dry), patchTo(ctx, dry, set, importer.Stopped(set, a.cluster.Name)))
	}
	for _, svc := range a.old.services {
		problems = append(problems, patchTo(ctx, dry, svc.Service, importer.Switched(svc.Service, svc.port, a.cluster.Name)))
	}
	if err := errors.Join(problems...); err != nil {
		return fmt.Errorf("nothing was changed, because you could not complete the move:\n%w", err)
	}
	return nil
}

func patchTo(ctx context.Context, c client.Client, from, to client.Object) error {
	if err := c.Patch(ctx, to, client.MergeFrom(from)); err != nil {
		return fmt.Errorf("change %s: %w", from.GetName(), err)
	}
	return nil
}

// changeTime bounds a group of changes that an interruption must not split.
const changeTime = 10 * time.Second

// stop stops the source and switches its Services.
func (a *adopter) stop(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), changeTime)
	defer cancel()
	if err := a.stoppable(ctx); err != nil {
		return err
	}
	a.stopping, a.undone = true, false
	remove := func() error { return a.deletePods(ctx, a.source.Client) }
	scale := func() error {
		return a.changeSet(ctx, func(s *appsv1.StatefulSet) *appsv1.StatefulSet {
			return importer.Stopped(s, a.cluster.Name)
		})
	}
	// The Pods are deleted before the StatefulSet is scaled: it would give them their full grace period, which the
	// kubelet does not shorten. If the scaling fails, they come back fenced, and no longer behind the clients' Services.
	first, second := remove, scale
	if a.old.ephemeral() {
		first, second = scale, remove // they would come back empty, and accept writes
	}
	for _, part := range []func() error{
		func() error { return a.redirect(ctx, false) }, first, second, func() error { return a.redirect(ctx, true) },
	} {
		if err := part(); err != nil {
			return err
		}
	}
	a.stopped = true
	return nil
}

// deletePods gives the source's Pods a second to stop. That is safe behind the fence, and only their end makes clients
// reconnect: etcd would keep their streams open for seven more seconds.
func (a *adopter) deletePods(ctx context.Context, c client.Client) error {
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
			if err := c.Delete(ctx, pod, client.GracePeriodSeconds(1)); client.IgnoreNotFound(err) != nil {
				return fmt.Errorf("delete Pod %s: %w", pod.Name, err)
			}
		}
	}
	return nil
}

// changeSet applies an edit to the current StatefulSet.
func (a *adopter) changeSet(ctx context.Context, edit func(*appsv1.StatefulSet) *appsv1.StatefulSet) error {
	set, err := a.statefulSet(ctx, a.old.set.Name)
	if err != nil {
		return err
	}
	edited := edit(set)
	if equality.Semantic.DeepEqual(set, edited) {
		return nil
	}
	if err := patchTo(ctx, a.source.Client, set, edited); err != nil {
		return err
	}
	a.old.set = edited
	a.sayAgain(fmt.Sprintf("Scaled StatefulSet %s to %d", set.Name, *edited.Spec.Replicas))
	return nil
}

// changeServices applies an edit to each of the current Services. One that was deleted is left to the operator.
func (a *adopter) changeServices(ctx context.Context, report string, edit func(oldService) *corev1.Service) error {
	var problems []error
	for i, svc := range a.old.services {
		svc.Service = &corev1.Service{}
		err := a.source.Client.Get(ctx, client.ObjectKeyFromObject(a.old.services[i].Service), svc.Service)
		if err != nil {
			problems = append(problems, client.IgnoreNotFound(err))
			continue
		}
		edited := edit(svc)
		if equality.Semantic.DeepEqual(svc.Service, edited) {
			continue
		}
		if err := patchTo(ctx, a.source.Client, svc.Service, edited); err != nil {
			problems = append(problems, err)
			continue
		}
		a.old.services[i].Service = edited
		a.sayAgain(fmt.Sprintf("Service %s %s", svc.Name, report))
	}
	return errors.Join(problems...)
}

// redirect points the source's Services at the new members. The old members need the headless ones while they run.
func (a *adopter) redirect(ctx context.Context, headless bool) error {
	name := a.cluster.Name
	err := a.changeServices(ctx, "now leads to "+name, func(svc oldService) *corev1.Service {
		if importer.LeadsTo(svc.Service, name) || svc.Spec.ClusterIP == corev1.ClusterIPNone && !headless {
			return svc.Service
		}
		return importer.Switched(svc.Service, svc.port, name)
	})
	a.redirected = err == nil && headless
	return err
}

// emptied reports whether a run has stopped a source that kept its data in its Pods.
func (a *adopter) emptied() bool {
	set := a.old.set
	return a.old.ephemeral() && importer.ChangedFor(set, a.cluster.Name) && ptr.Deref(set.Spec.Replicas, 1) == 0
}

// undo puts back what any run changed for this cluster. The caller knows that the copy will never start.
func (a *adopter) undo(ctx context.Context) error {
	if a.undone {
		return nil
	}
	if a.emptied() {
		return fmt.Errorf("the move was canceled after StatefulSet %s was stopped, which deleted its data. It is not "+
			"started again, because clients would write to an empty etcd. The PVC of %s has the only copy, so delete "+
			"nothing, and see: kubectl quorate explain take-over/the-source-lost-its-data", a.old.set.Name, a.cluster.Name)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), changeTime)
	defer cancel()
	name := a.cluster.Name
	// The Services come first, because the members find each other through one of them.
	err := a.changeServices(ctx, "leads to the source again", func(svc oldService) *corev1.Service {
		if !importer.ChangedFor(svc, name) {
			return svc.Service
		}
		return importer.Original(svc.Service)
	})
	if a.old.set != nil {
		err = errors.Join(err, a.changeSet(ctx, func(s *appsv1.StatefulSet) *appsv1.StatefulSet {
			if !importer.ChangedFor(s, name) {
				return s
			}
			return importer.Restarted(s)
		}))
	}
	a.undone, a.stopping, a.stopped, a.redirected = err == nil, false, false, false
	return err
}

// stillStopped returns an error if the source runs although the new cluster has replaced it.
func (a *adopter) stillStopped(ctx context.Context) error {
	if a.old.set == nil {
		if hasReason(a.cluster, v1alpha1.ReasonSourceRunning) {
			return stuck(a.headline())
		}
		return nil
	}
	set, err := a.statefulSet(ctx, a.old.set.Name)
	if err != nil || ptr.Deref(set.Spec.Replicas, 1) == 0 {
		return err
	}
	return errors.New(strings.Join([]string{
		fmt.Sprintf("the data has moved to %s, but StatefulSet %s is running, so its clients may read outdated data. "+
			"Unless you have returned to it on purpose, stop it and switch its Services again:", a.cluster.Name, set.Name),
		"  " + scaleCommand(set, 0), "  " + a.again(),
	}, "\n"))
}

package takeover

import (
	"context"
	"errors"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/importer"
)

// oldCluster is the source of a takeover, as far as it is in the new cluster's namespace.
type oldCluster struct {
	// set is nil if the user has to stop the source.
	set    *appsv1.StatefulSet
	source importer.Source
	// nodes are those whose disks have its data, if that is not on PVCs. They are found when it is stopped.
	nodes []string
	// pods run the source if no StatefulSet does.
	pods []corev1.Pod
	// services are those that the operator leads to the new members.
	services []*corev1.Service
	// others lead to the source too, but are not aliases of the new cluster.
	others []string
}

// ephemeral reports whether stopping the source deletes its data.
func (o oldCluster) ephemeral() bool { return o.set != nil && !o.source.KeepsData() }

// findOld finds the objects of the source. named is the StatefulSet that the user chose, if any.
func findOld(ctx context.Context, p *cli.Plugin, c *v1alpha1.EtcdCluster, named string) (oldCluster, error) {
	var old oldCluster
	services, err := services(ctx, p)
	if err != nil {
		return old, err
	}
	if named != "" {
		old.set, err = statefulSet(ctx, p, named)
	} else {
		old.set, err = setBehind(ctx, p, c, services)
	}
	if err != nil {
		return old, err
	}
	aliases := ptr.Deref(c.Spec.ClientService, v1alpha1.ClientServiceSpec{}).Aliases
	if old.set != nil {
		old.source = withConfigMaps(ctx, p, importer.Source{StatefulSet: old.set, Services: services})
		for _, svc := range old.source.ClientServices() {
			if slices.Contains(aliases, svc.Name) || importer.ChangedFor(&svc, c.Name) {
				old.services = append(old.services, &svc)
			} else {
				old.others = append(old.others, svc.Name)
			}
		}
		return old, nil
	}
	var pods corev1.PodList
	optional(p, p.Source.Client.List(ctx, &pods, client.InNamespace(p.Namespace)))
	old.pods = importer.PodsBehind(c.Spec.Adopt.Endpoints, services, pods.Items)
	for _, svc := range services {
		// Without a selector, its endpoints are someone else's to change. With our label, it is the operator's.
		if slices.Contains(aliases, svc.Name) && len(svc.Spec.Selector) > 0 && svc.Labels[metadata.LabelCluster] == "" {
			old.services = append(old.services, &svc)
		}
	}
	return old, nil
}

// setBehind returns the StatefulSet that the endpoints lead to, or else the one that an earlier run stopped. It is
// nil if there is none in this namespace.
func setBehind(
	ctx context.Context, p *cli.Plugin, c *v1alpha1.EtcdCluster, services []corev1.Service,
) (*appsv1.StatefulSet, error) {
	var list appsv1.StatefulSetList
	if err := p.Source.Client.List(ctx, &list, client.InNamespace(p.Namespace)); err != nil {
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
	set, err := statefulSet(ctx, a.Plugin, a.old.set.Name)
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
	w, err := watchCluster(ctx, a.Plugin, client.ObjectKeyFromObject(a.cluster))
	if err == nil {
		w.Stop()
	}
	dry := client.NewDryRunClient(a.Source.Client)
	problems := []error{err, patchTo(ctx, dry, a.cluster, a.cluster.DeepCopy())}
	if set := a.old.set; set != nil {
		problems = append(problems, a.deletePods(ctx, dry, anyPod), patchTo(ctx, dry, set, a.stoppedSet(set)))
	}
	if err := errors.Join(problems...); err != nil {
		return fmt.Errorf("nothing was changed, because you could not complete the takeover:\n%w", err)
	}
	return nil
}

func patchTo(ctx context.Context, c client.Client, from, to client.Object) error {
	if err := c.Patch(ctx, to, client.MergeFrom(from)); err != nil {
		return fmt.Errorf("change %s: %w", from.GetName(), err)
	}
	return nil
}

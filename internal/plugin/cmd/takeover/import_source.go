package takeover

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/importer"
)

// findSource reads the StatefulSet of that name, or else the etcd behind the Service or around the Pod of that name.
func findSource(ctx context.Context, p *cli.Plugin, arg string) (importer.Source, error) {
	services, err := services(ctx, p)
	if err != nil {
		return importer.Source{}, err
	}
	kind, name, qualified := strings.Cut(arg, "/")
	if !qualified {
		kind, name = "", arg
	}
	service, pod := slices.Contains([]string{"service", "services", "svc"}, kind), strings.HasPrefix(kind, "po")
	if !service && !pod {
		set, err := statefulSet(ctx, p, arg)
		if qualified || !apierrors.IsNotFound(err) {
			return importer.Source{StatefulSet: set, Services: services}, err
		}
	}
	var all corev1.PodList
	if err := p.Source.Client.List(ctx, &all, client.InNamespace(p.Namespace)); err != nil {
		return importer.Source{}, fmt.Errorf("list Pods: %w", err)
	}
	var pods []corev1.Pod
	if !pod {
		pods = importer.PodsOf(name, services, all.Items)
	}
	if !service && len(pods) == 0 {
		pods = importer.PodsAround(name, services, all.Items)
	}
	if len(pods) == 0 {
		return importer.Source{}, fmt.Errorf("found no running etcd named %s in namespace %s: name its StatefulSet, a "+
			"Service that selects its Pods, or one of its Pods", arg, p.Namespace)
	}
	return sourceOfPods(ctx, p, pods, services)
}

// sourceOfPods reads the StatefulSet that owns the Pods or, without one, their PVCs.
func sourceOfPods(
	ctx context.Context, p *cli.Plugin, pods []corev1.Pod, services []corev1.Service,
) (importer.Source, error) {
	if owner := metav1.GetControllerOf(&pods[0]); owner != nil && owner.Kind == "StatefulSet" &&
		owner.APIVersion == "apps/v1" {
		set, err := statefulSet(ctx, p, owner.Name)
		return importer.Source{StatefulSet: set, Services: services}, err
	}
	var pvcs corev1.PersistentVolumeClaimList
	optional(p, p.Source.Client.List(ctx, &pvcs, client.InNamespace(p.Namespace)))
	return importer.FromPods(pods, services, pvcs.Items), nil
}

package observe

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/state"
)

// readAliasServices finds out who owns the Services in spec.clientService.aliases, and where they lead. The Services
// matter once clients may connect, and before a takeover is approved. They are not read while a takeover blocks writes,
// because the reads would prolong that pause.
func (o *Observer) readAliasServices(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	names, r := certs.Aliases(c.Object), c.Takeover()
	if !c.Formed() && r == nil {
		return nil
	}
	headless, err := readAliasEndpointSlices(ctx, reader, c)
	if err != nil || (!c.Formed() && r.Takeover.Trial != nil) {
		return err
	}
	for _, name := range names {
		a, err := o.readAliasService(ctx, reader, c, name, slices.Contains(headless, name))
		if err != nil {
			return err
		}
		c.Aliases = append(c.Aliases, a)
	}
	return readAliasTargets(ctx, reader, c)
}

// readAliasEndpointSlices fills in c.AliasSlices, from the cluster's EndpointSlices, and returns the names of the
// headless aliases. An EndpointSlice outlasts its Service.
func readAliasEndpointSlices(
	ctx context.Context, reader client.Reader, c *state.Cluster,
) (headless []string, err error) {
	var list discoveryv1.EndpointSliceList
	if err := reader.List(ctx, &list, client.InNamespace(c.Object.Namespace),
		client.MatchingLabels(network.AliasSliceLabels(c.Object.Name))); err != nil {
		return nil, fmt.Errorf("list the EndpointSlices: %w", err)
	}
	for i := range list.Items {
		slice := &list.Items[i]
		if !metav1.IsControlledBy(slice, c.Object) {
			continue
		}
		name := slice.Labels[discoveryv1.LabelServiceName]
		c.AliasSlices = append(c.AliasSlices, name)
		if _, is := slice.Labels[corev1.IsHeadlessService]; is {
			headless = append(headless, name)
		}
	}
	slices.Sort(c.AliasSlices)
	return headless, nil
}

func (o *Observer) readAliasService(
	ctx context.Context, reader client.Reader, c *state.Cluster, name string, wasHeadless bool,
) (state.Alias, error) {
	var svc corev1.Service
	err := getObject(ctx, reader, c, name, &svc)
	if apierrors.IsNotFound(err) {
		err = getObject(ctx, o.Live, c, name, &svc) // the cache holds only Services with the operator's label
	}
	if apierrors.IsNotFound(err) {
		return network.ParseAlias(c, network.AliasService(c.Object, name, wasHeadless)), nil
	}
	if err != nil {
		return state.Alias{}, fmt.Errorf("read the Service %s: %w", name, err)
	}
	a := network.ParseAlias(c, &svc)
	if len(a.PodNames) > 0 {
		release, err := o.readHelmRelease(ctx, c, svc.Annotations[network.AnnotationHelmRelease])
		if err != nil {
			return a, err
		}
		a.Manager = network.ManagerOf(c.Object, &svc, release.HelmRelease)
		a.ReleaseErr = release.problem
	}
	if a.Foreign && (c.TookOverExternalEtcd() || slices.Contains(c.AliasSlices, name)) {
		err = o.readNonMemberEndpoints(ctx, c, &a)
	}
	return a, err
}

// readNonMemberEndpoints finds the Pods other than members that an alias Service leads to. It asks the API server,
// because a cache of foreign EndpointSlices would hold those of every Service.
func (o *Observer) readNonMemberEndpoints(ctx context.Context, c *state.Cluster, a *state.Alias) error {
	var list discoveryv1.EndpointSliceList
	if err := o.Live.List(ctx, &list, client.InNamespace(c.Object.Namespace),
		client.MatchingLabels{discoveryv1.LabelServiceName: a.Name}); err != nil {
		return fmt.Errorf("list the EndpointSlices of Service %s: %w", a.Name, err)
	}
	a.Others = network.OtherEndpoints(c.Object.Name, list.Items)
	if len(a.Others) == 0 {
		return nil
	}
	var pod corev1.Pod
	if err := getObject(ctx, o.Live, c, a.Others[0], &pod); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read Pod %s: %w", a.Others[0], err)
	}
	if workload := metadata.WorkloadOf(&pod); workload != "" {
		a.StopOthers = fmt.Sprintf("kubectl -n %s scale %s --replicas=0", pod.Namespace, reasons.ShellQuote(workload))
	}
	return nil
}

func readAliasTargets(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	if len(c.Aliases) == 0 || (!c.TookOverExternalEtcd() && len(c.AliasSlices)+len(certs.PodNames(c.Object)) == 0) {
		return nil
	}
	var services corev1.ServiceList
	var pods corev1.PodList
	for _, list := range []client.ObjectList{&services, &pods} {
		if err := reader.List(ctx, list, client.InNamespace(c.Object.Namespace),
			client.MatchingLabels{metadata.LabelCluster: c.Object.Name}); err != nil {
			return fmt.Errorf("list the Services and Pods: %w", err)
		}
	}
	c.Routes = network.ParseRoutes(c, services.Items, pods.Items)
	return nil
}

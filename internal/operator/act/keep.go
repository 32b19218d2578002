package act

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// applyServices keeps the desired Services, and deletes Services of members and aliases that are no longer desired.
func applyServices(ctx context.Context, w *writer, _ *state.Cluster, s steps.ApplyServices) error {
	desired := []*corev1.Service{network.PeerService(w.cluster)}
	forClients := func(svc *corev1.Service, steered bool) {
		desired = append(desired, network.Steer(network.ServeHTTP(svc, s.HTTPPorts), steered))
	}
	if s.Clients {
		forClients(network.ClientService(w.cluster), len(s.Avoid) > 0)
	}
	for _, slot := range s.Slots {
		own := network.AwaitNextPod(network.MemberService(w.cluster, slot), slices.Contains(s.Terminating, slot))
		forClients(own, slices.Contains(s.Avoid, slot))
	}
	err := applyEach(ctx, w, desired)
	for _, a := range s.Aliases {
		alias := network.Steer(network.AliasService(w.cluster, a.Name, a.Headless), len(s.Avoid) > 0)
		desired, err = append(desired, alias), errors.Join(err, applyAlias(ctx, w, alias))
	}
	if err != nil || !s.Prune {
		return err
	}
	return pruneServices(ctx, w, desired)
}

// applyAlias creates a missing alias exclusively. Server-side apply would take over a Service that someone else, such
// as Helm, has created since the observation.
func applyAlias(ctx context.Context, w *writer, alias *corev1.Service) error {
	var seen corev1.Service
	switch err := w.Get(ctx, client.ObjectKeyFromObject(alias), &seen); {
	case apierrors.IsNotFound(err):
		return client.IgnoreAlreadyExists(w.create(ctx, alias))
	case err != nil:
		return fmt.Errorf("read %s: %w", describe(alias), err)
	case !network.IsAliasOf(w.cluster, &seen):
		return nil
	case alias.Spec.ClusterIP == corev1.ClusterIPNone && seen.Spec.ClusterIP != corev1.ClusterIPNone:
		return w.remove(ctx, &seen) // it has gained Pod names, and its address is immutable
	default:
		return w.apply(ctx, keptService(alias))
	}
}

func pruneServices(ctx context.Context, w *writer, desired []*corev1.Service) error {
	var list corev1.ServiceList
	if err := w.List(ctx, &list, client.InNamespace(w.cluster.Namespace),
		client.MatchingLabels{metadata.LabelCluster: w.cluster.Name}); err != nil {
		return fmt.Errorf("list the Services: %w", err)
	}
	for i := range list.Items {
		svc := &list.Items[i]
		wanted := slices.ContainsFunc(desired, func(d *corev1.Service) bool { return d.Name == svc.Name })
		if wanted || !metav1.IsControlledBy(svc, w.cluster) || svc.DeletionTimestamp != nil {
			continue
		}
		kind := svc.Labels[metadata.ComponentLabel]
		if kind != metadata.ComponentMemberService && kind != metadata.ComponentAliasService {
			continue
		}
		if err := w.remove(ctx, svc); err != nil {
			return err
		}
	}
	return nil
}

// applyEach applies every Service, even if one fails: a client Service that the user's edits made invalid must not keep
// members from theirs. A silent webhook is waited for once, not for each Service.
func applyEach(ctx context.Context, w *writer, desired []*corev1.Service) error {
	var refused, waiting error
	for _, d := range desired {
		began := w.expect.now()
		err := w.apply(ctx, keptService(d))
		if _, going := errors.AsType[*RefusedError](err); going {
			waiting = err
			continue
		}
		refused = errors.Join(refused, err)
		if w.silent(began, err) {
			break
		}
	}
	if refused == nil {
		return waiting // one that is about to go must not hide what is wrong with another
	}
	return refused
}

// keptService compares what the operator sets, and all ports. Whatever it leaves unset stays, such as an allocated node
// port, or source ranges that were set by hand.
func keptService(d *corev1.Service) kept {
	seen := &corev1.Service{}
	return kept{
		desired: d, seen: seen,
		same: func() bool {
			ranges := d.Spec.LoadBalancerSourceRanges
			return equality.Semantic.DeepDerivative(d.Spec, seen.Spec) && len(d.Spec.Ports) == len(seen.Spec.Ports) &&
				equality.Semantic.DeepEqual(d.Spec.Selector, seen.Spec.Selector) &&
				(len(ranges) == 0 || slices.Equal(ranges, seen.Spec.LoadBalancerSourceRanges))
		},
		repair: func() { seen.Spec = repairedService(d.Spec, seen.Spec) },
		// When the type changes, Kubernetes drops the other fields of a load balancer, but not this one.
		blocksApply: func() bool {
			return d.Spec.Type != corev1.ServiceTypeLoadBalancer && len(seen.Spec.LoadBalancerSourceRanges) > 0
		},
	}
}

// repairedService returns the spec that was seen, with everything that the desired one sets.
func repairedService(desired, seen corev1.ServiceSpec) corev1.ServiceSpec {
	nodePorts := map[string]int32{}
	for _, p := range seen.Ports {
		nodePorts[p.Name] = p.NodePort
	}
	seen.Ports = slices.Clone(desired.Ports)
	for i, p := range seen.Ports {
		seen.Ports[i].NodePort = cmp.Or(p.NodePort, nodePorts[p.Name])
	}
	seen.Selector, seen.Type = desired.Selector, desired.Type
	seen.PublishNotReadyAddresses = desired.PublishNotReadyAddresses
	seen.ExternalTrafficPolicy = cmp.Or(desired.ExternalTrafficPolicy, seen.ExternalTrafficPolicy)
	seen.IPFamilyPolicy = cmp.Or(desired.IPFamilyPolicy, seen.IPFamilyPolicy)
	if len(desired.LoadBalancerSourceRanges) > 0 || desired.Type != corev1.ServiceTypeLoadBalancer {
		seen.LoadBalancerSourceRanges = desired.LoadBalancerSourceRanges
	}
	return seen
}

func applyNetworkPolicy(ctx context.Context, w *writer, _ *state.Cluster, s steps.ApplyNetworkPolicy) error {
	if !s.Wanted {
		return errors.Join(w.removeOwn(ctx, network.NetworkPolicyName(w.cluster.Name), &networkingv1.NetworkPolicy{}),
			w.removeOwn(ctx, network.ArchiverPolicyName(w.cluster.Name), &networkingv1.NetworkPolicy{}))
	}
	if err := w.applyPolicy(ctx, network.NetworkPolicy(w.cluster, s.HTTPPorts...)); err != nil {
		return err
	}
	return w.applyPolicy(ctx, network.ArchiverPolicy(w.cluster))
}

func (w *writer) applyPolicy(ctx context.Context, d *networkingv1.NetworkPolicy) error {
	seen := &networkingv1.NetworkPolicy{}
	return w.apply(ctx, kept{
		desired: d, seen: seen,
		same:   func() bool { return equality.Semantic.DeepEqual(d.Spec, seen.Spec) },
		repair: func() { seen.Spec = *d.Spec.DeepCopy() },
	})
}

// removeOwn deletes an object that the cluster owns, if it is there.
func (w *writer) removeOwn(ctx context.Context, name string, seen client.Object) error {
	err := w.Get(ctx, clientKey(w.cluster.Namespace, name), seen)
	switch {
	case apierrors.IsNotFound(err):
		return nil
	case err != nil:
		return fmt.Errorf("read %s %s: %w", kindOf(seen), name, err)
	case !metav1.IsControlledBy(seen, w.cluster) || seen.GetDeletionTimestamp() != nil:
		return nil
	}
	return w.remove(ctx, seen)
}

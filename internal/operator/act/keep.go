package act

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/owned"
	"github.com/quorate/quorate/internal/operator/steps"
)

// applyServices applies the required Services and remembers the result. If there is no room for a required Service, the
// optional Services for stable peer addresses are removed.
func (e *Executor) applyServices(ctx context.Context, c *state.Cluster, s steps.ApplyServices) error {
	e.memoryOf(c).services = applyServices(ctx, e.writer(c), c, s)
	return e.memoryOf(c).services
}

// applyServices creates or updates the peer, client, member and alias Services. If the step prunes, the Services of
// former members stop selecting Pods, and those of former aliases are deleted.
func applyServices(ctx context.Context, w *writer, _ *state.Cluster, s steps.ApplyServices) error {
	desired := []*corev1.Service{network.PeerService(w.cluster)}
	forClients := func(svc *corev1.Service, steered bool) {
		desired = append(desired, network.Steer(network.ServeHTTP(svc, s.HTTPPorts), steered))
	}
	if s.Clients {
		forClients(network.ClientService(w.cluster), len(s.Avoid) > 0)
	}
	for _, slot := range s.Slots {
		own := network.IncludeStandIn(network.MemberService(w.cluster, slot), s.StandIn && slot == 0)
		forClients(network.AwaitNextPod(own, slices.Contains(s.Terminating, slot)), slices.Contains(s.Avoid, slot))
	}
	err := applyEachService(ctx, w, desired)
	for _, a := range s.Aliases {
		alias := network.Steer(network.AliasService(w.cluster, a.Name, a.Headless), len(s.Avoid) > 0)
		desired, err = append(desired, alias), errors.Join(err, applyAliasService(ctx, w, alias))
	}
	if err != nil || !s.Prune {
		return err
	}
	return w.forEachUndesiredService(ctx, desired, func(svc *corev1.Service) error {
		slot, ofMember := metadata.ParseSlot(w.cluster.Name, svc.Name)
		switch {
		case ofMember:
			return w.apply(ctx, network.ServeHTTP(network.FormerMemberService(w.cluster, slot), s.HTTPPorts))
		case svc.Labels[metadata.ComponentLabel] == metadata.ComponentAliasService:
			return w.remove(ctx, svc)
		}
		return nil
	})
}

// forEachUndesiredService calls do for the cluster's Services that are neither desired nor being deleted.
func (w *writer) forEachUndesiredService(
	ctx context.Context, desired []*corev1.Service, do func(*corev1.Service) error,
) error {
	var list corev1.ServiceList
	if err := w.List(ctx, &list, client.InNamespace(w.cluster.Namespace),
		client.MatchingLabels{metadata.LabelCluster: w.cluster.Name}, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list the Services: %w", err)
	}
	var failed error
	for i := range list.Items {
		svc := &list.Items[i]
		wanted := slices.ContainsFunc(desired, func(d *corev1.Service) bool { return d.Name == svc.Name })
		if !wanted && metav1.IsControlledBy(svc, w.cluster) && svc.DeletionTimestamp == nil {
			failed = errors.Join(failed, do(svc))
		}
	}
	return failed
}

// applyAliasService creates or updates an alias, a Service that gives the cluster another name. It leaves a Service
// alone that someone else, such as Helm, has created since the observation.
func applyAliasService(ctx context.Context, w *writer, alias *corev1.Service) error {
	var seen corev1.Service
	switch err := w.Get(ctx, client.ObjectKeyFromObject(alias), &seen); {
	case apierrors.IsNotFound(err):
		owned.Record(alias)
		return client.IgnoreAlreadyExists(w.create(ctx, alias))
	case err != nil:
		return fmt.Errorf("read %s: %w", kindAndName(alias), err)
	case !network.IsAliasOf(w.cluster, &seen):
		return nil
	case (alias.Spec.ClusterIP == corev1.ClusterIPNone) != (seen.Spec.ClusterIP == corev1.ClusterIPNone):
		return w.remove(ctx, &seen) // it has gained or lost its Pod names, and its address is immutable
	default:
		return w.apply(ctx, alias)
	}
}

// applyEachService applies every Service, even if one fails: a client Service that the user's edits made invalid must
// not keep the members from getting their Services. An unresponsive webhook is waited for once, not for each Service.
func applyEachService(ctx context.Context, w *writer, desired []*corev1.Service) error {
	var refused, waiting error
	for _, d := range desired {
		began := w.expect.now()
		err := applyService(ctx, w, d)
		if _, going := errors.AsType[*RefusedError](err); going {
			waiting = err
			continue
		}
		refused = errors.Join(refused, err)
		if w.failedSlowly(began, err) {
			break
		}
	}
	if refused == nil {
		return waiting // one that is about to go must not hide what is wrong with another
	}
	return refused
}

func applyNetworkPolicy(ctx context.Context, w *writer, c *state.Cluster, s steps.ApplyNetworkPolicy) error {
	if !s.Wanted {
		return errors.Join(w.deleteIfOwned(ctx, network.NetworkPolicyName(w.cluster.Name), &networkingv1.NetworkPolicy{}),
			w.deleteIfOwned(ctx, network.ArchiverPolicyName(w.cluster.Name), &networkingv1.NetworkPolicy{}))
	}
	if err := w.apply(ctx, network.NetworkPolicy(w.cluster, c.OperatorNamespace, s.HTTPPorts...)); err != nil {
		return err
	}
	return w.apply(ctx, network.ArchiverPolicy(w.cluster, c.OperatorNamespace))
}

// deleteIfOwned deletes an object that the cluster owns, if it is there.
func (w *writer) deleteIfOwned(ctx context.Context, name string, seen client.Object) error {
	err := w.Get(ctx, clientKey(w.cluster.Namespace, name), seen)
	switch {
	case apierrors.IsNotFound(err):
		return nil
	case err != nil:
		return fmt.Errorf("read %s %s: %w", owned.KindOf(seen), name, err)
	case !metav1.IsControlledBy(seen, w.cluster) || seen.GetDeletionTimestamp() != nil:
		return nil
	}
	return w.remove(ctx, seen)
}

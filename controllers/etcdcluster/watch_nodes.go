package etcdcluster

import (
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/operator/observe"
)

// nodeIndex finds the Pods and PVCs of a node in the cache. When a zone fails, hundreds of nodes change at once.
const nodeIndex = "node"

func indexByNode(ctx context.Context, indexer client.FieldIndexer) error {
	return errors.Join(indexer.IndexField(ctx, &corev1.Pod{}, nodeIndex, nodeIndexValues),
		indexer.IndexField(ctx, &corev1.PersistentVolumeClaim{}, nodeIndex, nodeIndexValues))
}

// nodeIndexValues returns the node of a Pod, or the one on which the last Pod of a PVC ran.
func nodeIndexValues(obj client.Object) []string {
	if pod, is := obj.(*corev1.Pod); is {
		return []string{pod.Spec.NodeName}
	}
	return []string{obj.GetAnnotations()[metadata.AnnotationNode]}
}

// clustersOnNode finds the clusters that have a Pod on the node, or a volume whose last Pod ran there.
func clustersOnNode(reader client.Reader) handler.MapFunc {
	return func(ctx context.Context, node client.Object) (requests []reconcile.Request) {
		for _, list := range []client.ObjectList{&corev1.PodList{}, &corev1.PersistentVolumeClaimList{}} {
			_ = reader.List(ctx, list, client.MatchingFields{nodeIndex: node.GetName()}) // otherwise the poll finds out
			_ = meta.EachListItem(list, func(item runtime.Object) error {
				requests = append(requests, clusterOfLabel(ctx, item.(client.Object))...)
				return nil
			})
		}
		return requests
	}
}

// nodeChanged filters out irrelevant node updates, and the nodes that exist at startup. Every cluster is reconciled at
// startup anyway.
func nodeChanged() predicate.Predicate {
	return predicate.Funcs{
		CreateFunc: func(e event.CreateEvent) bool { return !e.IsInInitialList },
		UpdateFunc: func(e event.UpdateEvent) bool {
			before, ok1 := e.ObjectOld.(*corev1.Node)
			after, ok2 := e.ObjectNew.(*corev1.Node)
			return !ok1 || !ok2 || observe.NodeState(before) != observe.NodeState(after)
		},
	}
}

// clusterOfPV finds the cluster of the PVC that a PersistentVolume is bound to.
func clusterOfPV(reader client.Reader) handler.MapFunc {
	return func(ctx context.Context, obj client.Object) []reconcile.Request {
		pv, ok := obj.(*corev1.PersistentVolume)
		if !ok || pv.Spec.ClaimRef == nil {
			return nil
		}
		var pvc corev1.PersistentVolumeClaim
		key := client.ObjectKey{Namespace: pv.Spec.ClaimRef.Namespace, Name: pv.Spec.ClaimRef.Name}
		if err := reader.Get(ctx, key, &pvc); err != nil {
			return nil // not our PVC: only ours are cached
		}
		return clusterOfLabel(ctx, &pvc)
	}
}

// pvChanged passes only the update that starts the deletion of a PersistentVolume. PVC events cover the rest.
func pvChanged() predicate.Predicate {
	return predicate.Funcs{
		CreateFunc: func(event.CreateEvent) bool { return false },
		UpdateFunc: func(e event.UpdateEvent) bool {
			return e.ObjectOld.GetDeletionTimestamp().IsZero() != e.ObjectNew.GetDeletionTimestamp().IsZero()
		},
	}
}

package controllers

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	policyv1 "k8s.io/api/policy/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/controllers/etcdcluster"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// clusterIndex finds the objects of one cluster in the cache. Without it, each list would scan the objects of all
// clusters in the namespace, and the load would grow quadratically.
const clusterIndex = "cluster"

// indexedKinds returns the kinds that each observation lists by cluster.
func indexedKinds() []client.Object {
	return []client.Object{
		&corev1.Pod{}, &corev1.PersistentVolumeClaim{}, &corev1.Service{}, &corev1.ConfigMap{}, &corev1.Secret{},
		&discoveryv1.EndpointSlice{}, &policyv1.PodDisruptionBudget{},
	}
}

func indexByCluster(ctx context.Context, indexer client.FieldIndexer) error {
	for _, kind := range indexedKinds() {
		if err := indexer.IndexField(ctx, kind, clusterIndex, clusterIndexValues); err != nil {
			return fmt.Errorf("index %T by cluster: %w", kind, err)
		}
	}
	return nil
}

func clusterIndexValues(obj client.Object) []string {
	return []string{obj.GetLabels()[metadata.LabelCluster]}
}

// List uses the index when it is asked for the objects of one cluster, or for the objects that belong to no cluster.
// The label selector still applies.
func (c clusterClient) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	switch list.(type) {
	case *corev1.PodList, *corev1.PersistentVolumeClaimList, *corev1.ServiceList, *corev1.ConfigMapList,
		*corev1.SecretList, *discoveryv1.EndpointSliceList, *policyv1.PodDisruptionBudgetList:
		var asked client.ListOptions
		asked.ApplyOptions(opts)
		if asked.LabelSelector == nil || asked.FieldSelector != nil {
			break
		}
		name, one := asked.LabelSelector.RequiresExactMatch(metadata.LabelCluster)
		if one || asked.LabelSelector.String() == etcdcluster.OfOthers.String() {
			opts = append(slices.Clip(opts), client.MatchingFields{clusterIndex: name})
		}
	}
	return c.Client.List(ctx, list, opts...)
}

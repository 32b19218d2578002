package controllers

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/etcdcluster"
)

// clusterReader decodes EtcdClusters itself. It reads them unstructured: see etcdcluster.Decode.
type clusterReader struct{ client.Reader }

func (r clusterReader) Get(
	ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption,
) error {
	cluster, is := obj.(*v1alpha1.EtcdCluster)
	if !is {
		return r.Reader.Get(ctx, key, obj, opts...)
	}
	stored := etcdcluster.NewUnstructured()
	if err := r.Reader.Get(ctx, key, stored, opts...); err != nil {
		return err
	}
	return etcdcluster.Decode(stored, cluster)
}

// clusterClient reads EtcdClusters from the unstructured cache, because the client's own cache would be typed.
type clusterClient struct {
	client.Client
	cache clusterReader
}

func (c clusterClient) Get(
	ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption,
) error {
	if _, is := obj.(*v1alpha1.EtcdCluster); is {
		return c.cache.Get(ctx, key, obj, opts...)
	}
	return c.Client.Get(ctx, key, obj, opts...)
}

package main

import (
	"context"
	"fmt"
	"time"
	"uuid"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/scope"
)

// world is a namespace with a cluster of three members.
type world struct {
	*framework.Environment
	cluster client.ObjectKey
	// bytes is the size of the database, and image is that of the members.
	bytes int64
	image string
}

func newWorld(ctx context.Context, bytes int64) (*world, error) {
	kube, err := framework.NewKube()
	if err != nil {
		return nil, err
	}
	namespace := "bench-recovery-" + uuid.New().String()[:8]
	w := &world{cluster: client.ObjectKey{Namespace: namespace, Name: "demo"}, bytes: bytes}
	if w.Environment, err = kube.Connect(ctx); err != nil {
		return nil, err
	}
	if err := w.RequireOperator(ctx); err != nil {
		return nil, err
	}
	return w, w.CreateNamespace(ctx, w.cluster.Namespace)
}

func (w *world) remove(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 3*time.Minute)
	defer cancel()
	ns := &corev1.Namespace{Name: w.cluster.Namespace}
	if err := w.Client.Delete(ctx, ns); err != nil {
		return fmt.Errorf("delete namespace %s: %w", ns.Name, err)
	}
	return w.AwaitGone(ctx, ns)
}

func (w *world) create(ctx context.Context, manifest string, args ...any) error {
	var obj unstructured.Unstructured
	if err := yaml.Unmarshal(fmt.Appendf(nil, manifest, args...), &obj); err != nil {
		return fmt.Errorf("read a manifest: %w", err)
	}
	obj.SetNamespace(w.cluster.Namespace)
	return w.Client.Create(ctx, &obj, client.FieldValidation(metav1.FieldValidationStrict))
}

func (w *world) kubectl(ctx context.Context, args ...string) error {
	_, err := w.Run(ctx, w.Kubectl(append([]string{"--namespace=" + w.cluster.Namespace}, args...)...)...)
	return err
}

func (w *world) volumeSize() string { return fmt.Sprintf("%dMi", 2048+5*w.bytes>>20) }

func (w *world) createVolume(ctx context.Context, name string) error {
	return w.create(ctx, `{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: %s},
  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: %s}}}}`, name, w.volumeSize())
}

func (w *world) createCluster(ctx context.Context) error {
	err := w.create(ctx, `{apiVersion: quorate.dev/v1alpha1, kind: EtcdCluster, metadata: {name: demo},
  spec: {replicas: 3, version: %q, storage: {size: %s}}}`, scope.Etcd(), w.volumeSize())
	if err != nil {
		return err
	}
	if _, err := w.AwaitCluster(ctx, w.cluster, framework.Ready); err != nil {
		return err
	}
	pod, err := w.pod(ctx, "demo-0")
	if err == nil {
		w.image = pod.Spec.Containers[0].Image
	}
	return err
}

func (w *world) pod(ctx context.Context, name string) (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	return pod, w.Client.Get(ctx, client.ObjectKey{Namespace: w.cluster.Namespace, Name: name}, pod)
}

// createArchive waits until the archive has a full copy.
func (w *world) createArchive(ctx context.Context) error {
	if err := w.createVolume(ctx, "store"); err != nil {
		return err
	}
	err := w.create(ctx, `{apiVersion: quorate.dev/v1alpha1, kind: EtcdArchive, metadata: {name: vault},
  spec: {clusterName: demo, destination: {volume: {claimName: store}}}}`)
	if err != nil {
		return err
	}
	return w.kubectl(ctx, "wait", "etcdarchive/vault", "--for=condition=Ready", "--timeout=30m")
}

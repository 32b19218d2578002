//go:build e2e && sources

package e2e

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
)

// rivalRelease describes a release of another operator, as read in its source.
type rivalRelease struct {
	// deployment runs the operator, and owned are the objects that its cluster's resource controls besides the members.
	deployment string
	owned      []string
	// clusterFinalizer deletes each member with its Pod and PVC. memberFinalizer holds a member until the operator has
	// seen its deletion.
	clusterFinalizer, memberFinalizer string
}

// rivalOperator imitates a release in one namespace. The members' resources have the names of their Pods.
type rivalOperator struct {
	rivalRelease
	client client.Client
	// pods are the members' Pods, as the operator creates them.
	pods map[string]*corev1.Pod
}

const rivalClusters, rivalMembers = "rivalclusters.example.com", "rivalmembers.example.com"

// rivalObject returns an empty object of a kind in rival-api.yaml.
func rivalObject(kind, name string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "example.com/v1", "kind": kind, "metadata": map[string]any{"name": name},
	}}
}

// installRival installs the source together with its operator, which runs until the test ends.
func (m *recipeRun) installRival() {
	m.t.Helper()
	m.kubectl("apply", "--server-side", "-f", filepath.Join(m.Root, "test/e2e/testdata/sources/rival-api.yaml"))
	m.kubectl("wait", "--for=condition=Established", "crd/"+rivalClusters, "crd/"+rivalMembers)
	m.run(`sed 's/$operator/` + m.rival.deployment + `/' "${chart%/*}/rival-operator.yaml" | kubectl -n "$ns" apply -f -`)
	m.run(m.install)
	o := &rivalOperator{*m.rival, client.NewNamespacedClient(m.Client, m.namespace), map[string]*corev1.Pod{}}
	m.setRivalOwners(o)
	m.kubectl("rollout", "status", "deployment/"+o.deployment)
	m.must(o.reconcile(m.ctx))

	var running sync.WaitGroup
	running.Go(func() {
		wait.UntilWithContext(m.ctx, func(ctx context.Context) {
			if err := o.reconcile(ctx); err != nil && ctx.Err() == nil {
				m.t.Log("the other operator retries:", err)
			}
		}, 250*time.Millisecond)
	})
	m.t.Cleanup(func() { // the test's context has ended
		running.Wait()
		ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		defer cancel()
		m.must(o.releaseAll(ctx))
	})
}

// setRivalOwners lets the cluster's resource control the members, and each member its Pod and PVC.
func (m *recipeRun) setRivalOwners(o *rivalOperator) {
	m.t.Helper()
	control := func(owner *unstructured.Unstructured, objects ...string) {
		m.must(o.client.Get(m.ctx, client.ObjectKeyFromObject(owner), owner))
		patch := `{"metadata":{"ownerReferences":[` + asJSON(metav1.NewControllerRef(owner, owner.GroupVersionKind())) + `]}}`
		m.kubectl(append([]string{"patch", "--type=merge", "-p", patch}, objects...)...)
	}
	owned := slices.Clone(o.owned)
	if o.memberFinalizer != "" {
		for _, name := range m.pods {
			control(rivalObject("RivalMember", name), "pod/"+name, "pvc/"+dataPVCOf(m.pod(name)))
			pod := m.pod(name)
			pod.ObjectMeta = metav1.ObjectMeta{Name: name, Labels: pod.Labels, OwnerReferences: pod.OwnerReferences}
			o.pods[name], owned = pod, append(owned, rivalMembers+"/"+name)
		}
	}
	control(rivalObject("RivalCluster", "etcd"), owned...)
}

func dataPVCOf(pod *corev1.Pod) string { return pod.Spec.Volumes[0].PersistentVolumeClaim.ClaimName }

// reconcile does nothing unless the operator has a Pod, which may be terminating.
func (o *rivalOperator) reconcile(ctx context.Context) error {
	var own corev1.PodList
	err := o.client.List(ctx, &own, client.MatchingLabels{"control-plane": "controller-manager"})
	if err != nil || len(own.Items) == 0 {
		return err
	}
	if o.clusterFinalizer != "" {
		// This release has no controller for members, so it ignores those whose cluster is gone.
		cluster := rivalObject("RivalCluster", "etcd")
		if err := o.client.Get(ctx, client.ObjectKeyFromObject(cluster), cluster); err != nil {
			return client.IgnoreNotFound(err)
		}
		if cluster.GetDeletionTimestamp() != nil {
			return o.finalize(ctx, cluster)
		}
		err = o.hold(ctx, cluster, o.clusterFinalizer)
	}
	for name := range o.pods {
		err = errors.Join(err, o.reconcileMember(ctx, name))
	}
	return err
}

// reconcileMember recreates the Pod of a member that is not being deleted.
func (o *rivalOperator) reconcileMember(ctx context.Context, name string) error {
	member := rivalObject("RivalMember", name)
	if err := o.client.Get(ctx, client.ObjectKeyFromObject(member), member); err != nil {
		return client.IgnoreNotFound(err)
	}
	if member.GetDeletionTimestamp() != nil {
		return o.release(ctx, member, o.memberFinalizer)
	}
	if err := o.hold(ctx, member, o.memberFinalizer); err != nil {
		return err
	}
	if err := o.client.Get(ctx, client.ObjectKey{Name: name}, &corev1.Pod{}); !apierrors.IsNotFound(err) {
		return err
	}
	return o.client.Create(ctx, o.pods[name].DeepCopy())
}

// finalize deletes the members, Pods and PVCs by name, so it does not matter that they were orphaned.
func (o *rivalOperator) finalize(ctx context.Context, cluster *unstructured.Unstructured) error {
	for name := range o.pods {
		member := rivalObject("RivalMember", name)
		pvc := &corev1.PersistentVolumeClaim{Name: dataPVCOf(o.pods[name])}
		for _, obj := range []client.Object{member, o.pods[name].DeepCopy(), pvc} {
			if err := o.client.Delete(ctx, obj); client.IgnoreNotFound(err) != nil {
				return err
			}
		}
		if err := o.release(ctx, member, o.memberFinalizer); err != nil {
			return err
		}
	}
	return o.release(ctx, cluster, o.clusterFinalizer)
}

func (o *rivalOperator) hold(ctx context.Context, obj client.Object, finalizer string) error {
	if !controllerutil.AddFinalizer(obj, finalizer) {
		return nil
	}
	return o.client.Update(ctx, obj)
}

func (o *rivalOperator) release(ctx context.Context, obj client.Object, finalizer string) error {
	err := o.client.Get(ctx, client.ObjectKeyFromObject(obj), obj)
	if err != nil || !controllerutil.RemoveFinalizer(obj, finalizer) {
		return client.IgnoreNotFound(err)
	}
	return o.client.Update(ctx, obj)
}

// releaseAll removes the finalizers that would keep the namespace from being deleted.
func (o *rivalOperator) releaseAll(ctx context.Context) error {
	err := o.release(ctx, rivalObject("RivalCluster", "etcd"), o.clusterFinalizer)
	for name := range o.pods {
		err = errors.Join(err, o.release(ctx, rivalObject("RivalMember", name), o.memberFinalizer))
	}
	return err
}

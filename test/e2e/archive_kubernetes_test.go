//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/informers"
	listers "k8s.io/client-go/listers/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// The datastore of a running kube-apiserver is restored to the time before a mistake. Neither the API server nor its
// clients are restarted.
func TestRestore_UnderRunningAPIServer(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3))
	c.ready()
	w.archive("demo", w.archiveVolume(), nil)
	k := c.kubernetesOnTop()
	factory := informers.NewSharedInformerFactoryWithOptions(k.clientset, 0, informers.WithNamespace(metav1.NamespaceDefault))
	seen := factory.Core().V1().ConfigMaps().Lister()
	factory.Start(w.ctx.Done())
	factory.WaitForCacheSync(w.ctx.Done())

	for i := range 40 {
		k.write(fmt.Sprintf("kept-%d", i), "first")
	}
	kept := k.values()
	time.Sleep(2 * time.Second) // the time is given in whole seconds
	before := time.Now().UTC().Format(time.RFC3339)
	time.Sleep(2 * time.Second)
	k.must(k.clientset.CoreV1().ConfigMaps(metav1.NamespaceDefault).DeleteCollection(w.ctx, metav1.DeleteOptions{},
		metav1.ListOptions{}))
	k.write("kept-1", "second")
	k.write("mistake", "first")
	w.archived("demo")

	c.replaceBy(&v1alpha1.RestoreSpec{
		From: v1alpha1.RestoreSource{ArchiveName: new("demo")}, To: &v1alpha1.RestoreTarget{Time: &before},
	})
	w.eventually("waiting until an informer has what was restored", settle, func(context.Context) string {
		return cmp.Diff(kept, valuesOf(seen))
	})
	if diff := cmp.Diff(kept, k.values()); diff != "" {
		t.Errorf("the API server lists other values than at the restored time (-want +got):\n%s", diff)
	}
	k.write("after", "first")
	w.eventually("waiting until an informer has what was written since", settle, func(context.Context) string {
		return cmp.Diff("first", valuesOf(seen)["after"])
	})
}

// replaceBy restores over the cluster's data, and waits until the restored cluster is Ready.
func (c *cluster) replaceBy(restore *v1alpha1.RestoreSpec) {
	c.t.Helper()
	former := c.get().Status.ClusterID
	restore.Replaces = former
	if restore.LeasedKeys == nil {
		restore.LeasedKeys = new(v1alpha1.LeasedKeysRestore)
	}
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Restore = restore })
	c.await("waiting until the restored cluster has replaced the old one", func(obj *v1alpha1.EtcdCluster) string {
		if ptr.Deref(obj.Status.ClusterID, "") == *former {
			return "the cluster ID is unchanged"
		}
		return ""
	})
	c.ready()
}

// write sets the value of a ConfigMap.
func (k *onTop) write(name, value string) {
	k.t.Helper()
	object := &corev1.ConfigMap{Name: name, Data: map[string]string{"value": value}}
	_, err := k.clientset.CoreV1().ConfigMaps(metav1.NamespaceDefault).Create(k.ctx, object, metav1.CreateOptions{})
	k.must(err)
}

// values returns the values of the test's ConfigMaps, as the API server reads them from etcd.
func (k *onTop) values() map[string]string {
	k.t.Helper()
	list, err := k.clientset.CoreV1().ConfigMaps(metav1.NamespaceDefault).List(k.ctx, metav1.ListOptions{})
	k.must(err)
	values := map[string]string{}
	for _, object := range list.Items {
		if value, ours := object.Data["value"]; ours {
			values[object.Name] = value
		}
	}
	return values
}

func valuesOf(seen listers.ConfigMapLister) map[string]string {
	values := map[string]string{}
	objects, _ := seen.List(labels.Everything()) // a cache returns no error
	for _, object := range objects {
		if value, ours := object.Data["value"]; ours {
			values[object.Name] = value
		}
	}
	return values
}

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

const encryptSecrets = `
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources: [{resources: [secrets], providers: [{aesgcm: {keys: [{name: a, secret: MDEyMzQ1Njc4OWFiY2RlZg==}]}}]}]
`

// encryptionFlag makes a kube-apiserver encrypt Secrets.
func encryptionFlag(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "encryption.yaml")
	if err := os.WriteFile(file, []byte(encryptSecrets), 0o600); err != nil {
		t.Fatal(err)
	}
	return "--encryption-provider-config=" + file
}

func TestUndo_KubernetesNamespaceAndObjects(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(1))
	c.ready()
	w.archive("demo", w.archiveVolume(), nil)
	s := openShop(c.kubernetesOnTop(encryptionFlag(t)))
	want, owner := s.contents(), shell{w, w.Kubeconfig()}
	undo := "kubectl quorate undo demo /registry/ --yes -n " + w.namespace + " --object "

	s.remove(shopObject("apps/v1/Deployment", "web"), shopObject("v1/Secret", "password"), shopObject("v1/PersistentVolumeClaim", "data"))
	s.has("Pods", "0")
	owner.run(undo+"deployment/shop/web", "ReplicaSet", "Wrote 2 keys")
	owner.run(undo+"secret/shop/password", "encrypted", "Wrote 1 key")
	owner.run(undo+"pvc/shop/data", "Wrote 1 key")
	s.settlesAt(want)

	admin, err := s.clientset.CoreV1().Services("shop").Get(w.ctx, "admin", metav1.GetOptions{})
	w.must(err)
	w.must(s.api.Delete(w.ctx, shopObject("v1/Namespace", "shop")))
	owner.run("! "+undo+"namespace/shop", "has not finished")
	w.must(s.api.Patch(w.ctx, shopObject("example.com/v1/Widget", "blue"),
		client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))))
	s.remove(shopObject("v1/Namespace", "shop"), shopObject("v1/PersistentVolume", "cache"))
	rival := &corev1.Service{Namespace: "default", Name: "rival", Spec: admin.Spec}
	w.must(s.api.Create(w.ctx, rival))
	s.write("later", "kept")
	w.archived("demo")
	owner.run("kubectl quorate compact demo --yes -n " + w.namespace)

	history := owner.run("kubectl quorate history demo /registry/ -n "+w.namespace+" 2>&1 | tail", "--object namespaces/shop")
	owner.run(printedCommand(history)+" --yes; test $? = 1", "from the archive", "belongs to Service default/rival",
		"PVC cache is gone")
	w.must(s.api.Delete(w.ctx, rival))
	owner.run(printedCommand(history)+" --yes", "Wrote 1 key")
	want["phase of PersistentVolumeClaim cache"] = "Lost"
	delete(want, "PersistentVolume cache")
	delete(want, "phase of PersistentVolume cache")
	s.settlesAt(want)
	if s.values()["later"] != "kept" {
		w.broken("a later write in another namespace is lost")
	}
}

// shop is a namespace in the Kubernetes on top.
type shop struct {
	*onTop
	api client.Client
	// ignored is a kind that contents leaves out.
	ignored string
}

func emptyShop(k *onTop) shop {
	k.t.Helper()
	api, err := client.New(k.plane.Config(), client.Options{Scheme: k.Client.Scheme()})
	k.must(err)
	return shop{onTop: k, api: api}
}

// openShop creates more objects than two transactions hold.
func openShop(k *onTop) shop {
	k.t.Helper()
	s := emptyShop(k)
	manifests, err := os.ReadFile(filepath.Join(k.Root, "test/e2e/testdata/undo-shop.yaml"))
	k.must(err)
	for manifest := range strings.SplitSeq(string(manifests), "---\n") {
		var o unstructured.Unstructured
		k.must(yaml.Unmarshal([]byte(manifest), &o))
		k.eventually("creating "+o.GetName(), settle, func(ctx context.Context) string { return errorText(s.api.Create(ctx, &o)) })
	}
	for i := range 300 {
		k.must(s.api.Create(k.ctx, shopObject("v1/ConfigMap", fmt.Sprintf("settings-%03d", i))))
	}
	s.has("Pods", "4")
	s.has("phase of PersistentVolumeClaim data", "Bound")
	s.has("phase of PersistentVolumeClaim cache", "Bound")
	return s
}

func shopObject(kind, name string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": filepath.Dir(kind), "kind": filepath.Base(kind), "metadata": map[string]any{"namespace": "shop", "name": name},
	}}
}

// exists waits for an object, and returns it.
func (s shop) exists(o *unstructured.Unstructured) *unstructured.Unstructured {
	s.t.Helper()
	s.eventually("waiting for "+o.GetName(), settle, func(ctx context.Context) string {
		return errorText(s.api.Get(ctx, client.ObjectKeyFromObject(o), o))
	})
	return o
}

// remove deletes objects, and waits until they are gone.
func (s shop) remove(all ...*unstructured.Unstructured) {
	s.t.Helper()
	for _, o := range all {
		s.must(client.IgnoreNotFound(s.api.Delete(s.ctx, o.DeepCopy())))
		s.has(o.GetKind()+" "+o.GetName(), "")
	}
}

// contents has the UID, data, spec and phase of each object, and the number of Pods.
func (s shop) contents() map[string]string {
	s.t.Helper()
	pods, err := s.clientset.CoreV1().Pods("shop").List(s.ctx, metav1.ListOptions{})
	s.must(err)
	all := map[string]string{"Pods": fmt.Sprint(len(pods.Items))}
	for _, kind := range []string{
		"v1/Namespace", "v1/ConfigMap", "v1/Secret", "v1/ServiceAccount", "v1/Service", "v1/PersistentVolumeClaim",
		"v1/PersistentVolume", "apps/v1/Deployment", "apps/v1/ReplicaSet", "example.com/v1/Widget",
	} {
		if filepath.Base(kind) == s.ignored {
			continue
		}
		list := &unstructured.UnstructuredList{Object: shopObject(kind+"List", "").Object}
		if err := s.api.List(s.ctx, list, client.InNamespace("shop")); !meta.IsNoMatchError(err) { // an empty shop has no Widgets
			s.must(err)
		}
		for _, o := range list.Items {
			name := o.GetKind() + " " + o.GetName()
			all[name] = fmt.Sprint(o.GetUID(), o.GetDeletionTimestamp(), o.Object["data"], o.Object["spec"])
			all["phase of "+name], _, _ = unstructured.NestedString(o.Object, "status", "phase")
		}
	}
	return all
}

func (s shop) has(name, value string) {
	s.t.Helper()
	s.eventually("waiting for "+name, settle, func(context.Context) string {
		time.Sleep(time.Second) // the lists are long
		return cmp.Diff(value, s.contents()[name])
	})
}

// settlesAt also gives the garbage collector time to delete what it would.
func (s shop) settlesAt(want map[string]string) {
	s.t.Helper()
	s.eventually("waiting until the objects are back", settle, func(context.Context) string {
		time.Sleep(10 * time.Second)
		return cmp.Diff(want, s.contents())
	})
}

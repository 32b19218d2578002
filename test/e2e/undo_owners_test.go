//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/framework"
)

func TestUndo_OwnerChainsAndTheGarbageCollector(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(1))
	c.ready()
	s := emptyShop(c.kubernetesOnTop("--etcd-compaction-interval=0"))
	w.must(s.api.Create(w.ctx, shopObject("v1/Namespace", "shop")))
	top := s.createOwned(shopObject("v1/ConfigMap", "app"), nil)
	for i := range 8 {
		owner := top
		for _, kind := range []string{"v1/ServiceAccount", "v1/Secret", "v1/ConfigMap"} {
			owner = s.createOwned(shopObject(kind, fmt.Sprint("app-", i)), owner)
		}
	}
	// Its controller creates a ReplicaSet during the first pause.
	web, labels := shopObject("apps/v1/Deployment", "web"), map[string]any{"app": "web"}
	web.Object["spec"] = map[string]any{"selector": map[string]any{"matchLabels": labels}, "template": map[string]any{
		"metadata": map[string]any{"labels": labels},
		"spec":     map[string]any{"containers": []any{map[string]any{"name": "app", "image": "localhost:1/app"}}},
	}}
	s.createOwned(web, top)
	s.has("Pods", "1")
	s.exists(shopObject("v1/ConfigMap", "kube-root-ca.crt"))
	s.ignored = "ReplicaSet"
	want, owner := s.contents(), shell{w, w.Kubeconfig()}
	undo := "kubectl quorate undo demo /registry/ --object cm/shop/app --yes -n " + w.namespace
	deleteAll := func() {
		s.remove(top)
		s.has("Pods", "0")
		for i := range 8 {
			s.has(fmt.Sprint("ConfigMap app-", i), "")
		}
	}

	deleteAll()
	owner.run(undo, "restart kube-controller-manager first", "still there")
	s.settlesAt(want)

	deleteAll()
	examined := s.provokeCollector(shopObject("v1/ConfigMap", "app-0"))
	failure := owner.run(undo+"; test $? = 3", "Deleted again (1)", "Restart kube-controller-manager")
	w.must(<-examined)

	w.must(s.plane.RestartManager(w.ctx))
	examined = s.provokeCollector(shopObject("v1/ConfigMap", "app-0"))
	owner.run(printedCommand(failure)+" --yes", "Wrote 1 key", "still there")
	w.must(<-examined)
	w.eventually("waiting until the garbage collector has examined it", settle, func(context.Context) string {
		if len(s.exists(shopObject("v1/ConfigMap", "app-0")).GetOwnerReferences()) > 1 {
			return "it still has the second owner"
		}
		return ""
	})
	s.settlesAt(want)
}

func (s shop) createOwned(o, owner *unstructured.Unstructured) *unstructured.Unstructured {
	s.t.Helper()
	if owner != nil {
		o.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(owner, owner.GroupVersionKind())})
	}
	s.must(s.api.Create(s.ctx, o))
	return o
}

// provokeCollector makes the garbage collector examine an object once it exists, with a second owner that does not.
func (s shop) provokeCollector(o *unstructured.Unstructured) <-chan error {
	patch := client.RawPatch(types.StrategicMergePatchType,
		[]byte(`{"metadata":{"ownerReferences":[{"apiVersion":"v1","kind":"ConfigMap","name":"none","uid":"none"}]}}`))
	done := make(chan error, 1)
	go func() {
		done <- framework.Eventually(s.ctx, func(ctx context.Context) string { return errorText(s.api.Patch(ctx, o, patch)) })
	}()
	return done
}

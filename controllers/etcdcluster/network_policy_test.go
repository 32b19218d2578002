package etcdcluster

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

func TestBootstrap_WaitsForNetworkPolicy(t *testing.T) {
	obj := statetest.Fresh().Build().Object.DeepCopy()
	obj.Namespace, obj.Name, obj.Spec.NetworkPolicy = "shop", "demo", &v1alpha1.NetworkPolicySpec{}
	o := newOperator(t, obj)
	o.reconciler.Executor.Client = interceptor.NewClient(o.api, interceptor.Funcs{Create: func(
		ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.CreateOption,
	) error {
		if _, is := obj.(*networkingv1.NetworkPolicy); is {
			return errors.New("invalid CIDR address: 10.0.0.5")
		}
		return c.Create(ctx, obj, opts...)
	}})
	started := func() bool {
		return slices.ContainsFunc(o.api.Writes, func(w string) bool { return strings.HasPrefix(w, "create Pod ") })
	}
	o.reconcile(10)
	if started() {
		t.Errorf("members were started without the NetworkPolicy: %v", o.api.Writes)
	}
	var now v1alpha1.EtcdCluster
	if err := o.api.Get(t.Context(), client.ObjectKeyFromObject(obj), &now); err != nil {
		t.Fatal(err)
	}
	ready := meta.FindStatusCondition(now.Status.Conditions, v1alpha1.ConditionReady)
	if ready == nil || !strings.Contains(ready.Message, "invalid CIDR address") {
		t.Errorf("Ready is %+v, want the cause", ready)
	}
	now.Spec.NetworkPolicy = nil
	if err := o.api.Update(t.Context(), &now); err != nil {
		t.Fatal(err)
	}
	o.reconcile(10)
	if !started() {
		t.Errorf("no member was started after spec.networkPolicy was removed: %v", o.api.Writes)
	}
}

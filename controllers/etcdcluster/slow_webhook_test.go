package etcdcluster

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/act"
)

// expiring is a context whose deadline passes on demand.
type expiring struct {
	context.Context
	over chan struct{}
}

func (c expiring) Done() <-chan struct{} { return c.over }

func (c expiring) Err() error {
	select {
	case <-c.over:
		return context.DeadlineExceeded
	default:
		return nil
	}
}

// An unresponsive webhook (10 s per call) uses up the reconcile's time. If members without a PVC stayed in the latch,
// their data would count as lost, and the bootstrap would restart forever.
func TestBootstrap_WebhookTimeout(t *testing.T) {
	obj := statetest.Fresh().Build().Object.DeepCopy()
	obj.Namespace, obj.Name, obj.Spec.Replicas = "shop", "demo", new(int32(5))
	o := newOperator(t, obj)
	var ctx expiring
	pvcs := 0
	o.api.Before = func(ctx2 context.Context, _ client.WithWatch, verb string, obj client.Object) error {
		if _, isClaim := obj.(*corev1.PersistentVolumeClaim); isClaim && verb == "create" {
			if pvcs++; ctx.Err() == nil {
				close(ctx.over)
			}
			return apierrors.NewInternalError(errors.New(`failed calling webhook "policy": context deadline exceeded`))
		}
		return ctx2.Err()
	}
	o.reconciler.Client = interceptor.NewClient(o.api, interceptor.Funcs{SubResourceUpdate: func(
		ctx context.Context, c client.Client, sub string, obj client.Object, opts ...client.SubResourceUpdateOption,
	) error {
		return errors.Join(ctx.Err(), c.SubResource(sub).Update(ctx, obj, opts...))
	}})
	o.reconciler.Executor.Client = o.reconciler.Client
	key := client.ObjectKeyFromObject(obj)
	for range 6 {
		ctx = expiring{logr.NewContext(t.Context(), logr.Discard()), make(chan struct{})}
		if _, err := o.reconciler.Reconcile(ctx, ctrl.Request{NamespacedName: key}); err != nil {
			t.Fatal(err)
		}
	}
	if pvcs == 0 {
		t.Fatal("no PVC creation was attempted")
	}
	var latch corev1.ConfigMap
	if err := o.api.Get(t.Context(), client.ObjectKey{Namespace: "shop", Name: metadata.LatchName("demo")}, &latch); err != nil {
		t.Fatal(err)
	}
	if latch.Data["generation"] != "1" || latch.Data["launched"] != "" {
		t.Errorf("the latch is of generation %s and records %q as launched", latch.Data["generation"], latch.Data["launched"])
	}
	var now v1alpha1.EtcdCluster
	if err := o.api.Get(t.Context(), key, &now); err != nil {
		t.Fatal(err)
	}
	ready := meta.FindStatusCondition(now.Status.Conditions, v1alpha1.ConditionReady)
	if ready == nil || !strings.Contains(ready.Message, `failed calling webhook "policy"`) {
		t.Errorf("Ready is %+v, want it to name the webhook", ready)
	}
}

// silentForServices is an API server with a webhook for Services that does not answer.
func silentForServices(asked *int) func(context.Context, client.WithWatch, string, client.Object) error {
	return func(ctx context.Context, _ client.WithWatch, _ string, obj client.Object) error {
		if obj.GetObjectKind().GroupVersionKind().Kind != "Service" {
			return ctx.Err()
		}
		*asked++
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(30 * time.Second):
			return apierrors.NewInternalError(errors.New(`failed calling webhook "policy": context deadline exceeded`))
		}
	}
}

// The webhook is called only once, which leaves time to start a voter.
func TestReconcile_ServiceWebhookTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, asked := newRecorded(t, filepath.Join("testdata", "release-2026-11")), 0
		r.reconcile(3)
		r.reconciler.Expect = act.NewExpectations(r.api, r.api, time.Now)
		r.reconciler.Executor.Expect = r.reconciler.Expect
		r.loseServicesAndAPod()
		r.api.Before = silentForServices(&asked)
		ctx, cancel := context.WithTimeout(logr.NewContext(t.Context(), logr.Discard()), reconcileTimeout)
		defer cancel()
		if _, err := r.reconciler.Reconcile(ctx, ctrl.Request{NamespacedName: r.key}); err != nil {
			t.Fatal(err)
		}
		deadline, _ := ctx.Deadline()
		if left := time.Until(deadline); asked != 1 || left < stepTime {
			t.Errorf("the webhook was called %d times, which left %s", asked, left)
		}
		if !slices.Contains(r.api.Writes, "create Pod "+r.pods[2].Name) {
			t.Errorf("it wrote %v, want %s to be started", r.api.Writes, r.pods[2].Name)
		}
		var obj v1alpha1.EtcdCluster
		if err := r.api.Get(t.Context(), r.key, &obj); err != nil {
			t.Fatal(err)
		}
		told := meta.FindStatusCondition(obj.Status.Conditions, v1alpha1.ConditionReady)
		if told == nil || !strings.Contains(told.Message, "waiting for an admission webhook") {
			t.Errorf("Ready is %+v, want a hint at the webhook", told)
		}
	})
}

// loseServicesAndAPod takes away one voter's Pod and all Services except the peers'.
func (r *recorded) loseServicesAndAPod() {
	r.t.Helper()
	var services corev1.ServiceList
	if err := r.api.List(r.t.Context(), &services); err != nil {
		r.t.Fatal(err)
	}
	lost := []client.Object{&r.pods[2]}
	for i := range services.Items {
		if name := services.Items[i].Name; name != metadata.PeerServiceName(r.key.Name) {
			lost = append(lost, &services.Items[i])
		}
	}
	for _, obj := range lost {
		if err := r.api.Delete(r.t.Context(), obj); err != nil {
			r.t.Fatal(err)
		}
	}
	r.prober.Peers = func(context.Context, string, uint64) (etcd.PeerReading, error) {
		return etcd.PeerReading{}, errors.New("nobody hears of it")
	}
	r.api.Writes = nil
}

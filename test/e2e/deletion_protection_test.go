//go:build e2e

package e2e

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// It removes the policy's binding, which all tests share, so it does not run in parallel.
func TestDeletionProtection_EnforcedOrReportedMissing(t *testing.T) {
	w := newWorld(t)
	install := sync.OnceFunc(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		_, err := w.Run(ctx, w.Kubectl("apply", "--server-side", "--filename=config/crd/policy")...)
		w.must(err)
	})
	t.Cleanup(install)
	w.kubectl("delete", "--filename=config/crd/policy/binding.yaml")
	c := w.create("demo", spec(1, func(s *v1alpha1.EtcdClusterSpec) { s.DeletionProtection = new(true) }))
	c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, "DeletionNotProtected")
	c.condition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonAsSpecified)

	install()
	obj := c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionFalse, v1alpha1.ReasonNone)
	w.eventually("waiting for the policy to take effect", settle, func(ctx context.Context) string {
		if err := w.Client.Delete(ctx, obj, client.DryRunAll); !apierrors.IsForbidden(err) {
			return "the deletion is not forbidden: " + errorText(err)
		}
		return ""
	})
	if _, err := w.tryKubectl("delete", "etcdclusters.quorate.dev", "demo"); !strings.Contains(errorText(err), "spec.deletionProtection") {
		t.Errorf("kubectl delete: got %v, want a refusal that names the field", err)
	}

	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.namespace}}
	w.must(w.Client.Delete(w.ctx, namespace))
	ctx, cancel := w.within(3 * time.Minute)
	defer cancel()
	w.must(w.AwaitGone(ctx, namespace))
}

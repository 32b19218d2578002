//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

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
}

func TestDeletionProtection_KeepsTheData(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1, func(s *v1alpha1.EtcdClusterSpec) { s.DeletionProtection = new(true) }))
	c.ready()
	written := c.fill()
	// The archives need not work, so their volume does not exist.
	for _, name := range []string{"a", "b"} {
		w.must(w.Client.Create(w.ctx, &v1alpha1.EtcdArchive{
			Namespace: w.namespace, Name: name,
			Spec: v1alpha1.EtcdArchiveSpec{ClusterName: "demo", Destination: v1alpha1.ArchiveDestination{
				Volume: &v1alpha1.VolumeDestination{ClaimName: name},
			}},
		}))
		if name == "a" {
			w.deletionIs("retired-archive=a", "etcdarchive/a")
		}
	}
	w.deletionIs("", "etcdarchive/a")
	w.deletionIs("", "etcdarchive/b")
	w.kubectl("delete", "etcdarchive/a")
	w.deletionIs("retired-archive=b", "etcdarchive/b")
	w.deletionIs("the namespace was not deleted", "namespace/"+w.namespace)

	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = new(true) })
	volume := *c.condition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonHibernated).Status.Members[0].Volume
	w.deletionIs("the PVC was not deleted", "pvc/"+volume)
	if _, err := w.tryKubectl("delete", "pvc", "--all", "--wait=false"); err == nil {
		t.Error("deleting all PVCs was not refused")
	}
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = nil })
	c.ready()
	c.holds(written)

	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.DeletionProtection = new(false) })
	w.deletionIs("", "namespace/"+w.namespace)
	w.kubectl("delete", "namespace", w.namespace, "--timeout=3m")
}

// deletionIs waits until a dry run of the deletion is refused with this text. Without a text, it must be allowed.
func (w *world) deletionIs(refusal, object string) {
	w.t.Helper()
	w.eventually("waiting for the answer to deleting "+object, settle, func(context.Context) string {
		_, err := w.tryKubectl("delete", "--dry-run=server", object)
		if (err == nil) != (refusal == "") || !strings.Contains(errorText(err), refusal) {
			return fmt.Sprintf("got %v, want the refusal %q", err, refusal)
		}
		return ""
	})
}

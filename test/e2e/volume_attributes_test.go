//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

// The local storage has no external-resizer, so these tests write the statuses that one would write. No disk changes.

func attributesClass(name string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Storage.VolumeAttributesClassName = &name }
}

// keepsAttributesClass reports whether the API server has the feature gate VolumeAttributesClass.
func (w *world) keepsAttributesClass() bool {
	w.t.Helper()
	pvc := &corev1.PersistentVolumeClaim{Namespace: w.namespace, Name: "trial"}
	pvc.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	pvc.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}
	pvc.Spec.VolumeAttributesClassName = new("trial")
	w.must(w.Client.Create(w.ctx, pvc, client.DryRunAll))
	return pvc.Spec.VolumeAttributesClassName != nil
}

// volumeRequests waits until the member's PVC asks for the class, which may be empty.
func (c *cluster) volumeRequests(class string, members ...string) {
	c.t.Helper()
	for _, name := range members {
		c.eventually(fmt.Sprintf("waiting until the PVC of %s requests %q", name, class), settle, func(context.Context) string {
			if got := ptr.Deref(c.volumeOf(c.pod(name)).Spec.VolumeAttributesClassName, ""); got != class {
				return fmt.Sprintf("it requests %q", got)
			}
			return ""
		})
	}
}

// answerModification reports the status on every PVC, as a resizer does. An empty status completes the modification.
func (c *cluster) answerModification(status corev1.PersistentVolumeClaimModifyVolumeStatus) {
	c.t.Helper()
	pvcs, err := c.pvcs(c.ctx)
	c.must(err)
	for _, pvc := range pvcs {
		before, class := client.MergeFrom(pvc.DeepCopy()), pvc.Spec.VolumeAttributesClassName
		pvc.Status.ModifyVolumeStatus = &corev1.ModifyVolumeStatus{Status: status, TargetVolumeAttributesClassName: *class}
		if status == "" {
			pvc.Status.ModifyVolumeStatus, pvc.Status.CurrentVolumeAttributesClassName = nil, class
		}
		c.must(c.Client.Status().Patch(c.ctx, &pvc, before))
	}
}

// withoutNotice waits until the cluster is Ready, and status.waits lacks the reason.
func (c *cluster) withoutNotice(cause *reasons.Cause) {
	c.t.Helper()
	c.await("waiting until "+cause.Reason+" is gone", func(obj *v1alpha1.EtcdCluster) string {
		for _, w := range obj.Status.Waits {
			if w.Reason == cause.Reason {
				return w.Message
			}
		}
		return framework.Ready(obj)
	})
}

// restsReady checks that the cluster is Ready, and that the operator has stopped sending writes for the resource. Those
// that Kubernetes refuses count too.
func (c *cluster) restsReady(resource string) {
	c.t.Helper()
	c.ready()
	c.atRest()
	rested := time.Now()
	c.staysSo("the cluster stays Ready", 35*time.Second, func(context.Context) string { return framework.Ready(c.get()) })
	for _, write := range c.writes(rested) {
		if write.Resource == resource {
			c.t.Errorf("a write at rest: %v", write)
		}
	}
}

func (c *cluster) replaceOnRequest(member string) {
	c.t.Helper()
	ids := c.ids()
	c.annotate(v1alpha1.AnnotationReplaceMember, metadata.FormatID(ids[member]))
	c.onlyReplaced(ids, member)
	c.onlyVolumesOfMembers()
}

func TestVolumeAttributes_WrongClassIsCorrectedOnline(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c, all := w.create("demo", spec(3, attributesClass("fsat"))), []string{"demo-0", "demo-1", "demo-2"}
	c.ready()
	writing := c.write()
	if !c.keepsAttributesClass() {
		c.runsWithDroppedClass()
		writing.nothingLost()
		return
	}
	c.volumeRequests("fsat", all...)
	c.advises(reasons.VolumeModifying, "no storage driver has begun")
	c.replaceOnRequest("demo-1")
	c.volumeRequests("fsat", all...)

	running := c.processes()
	c.answerModification(corev1.PersistentVolumeClaimModifyVolumePending)
	c.advises(reasons.VolumeModifying, "fsat, which probably does not exist")
	c.restsReady("persistentvolumeclaims")

	c.edit(attributesClass("too-fast"))
	c.volumeRequests("too-fast", all...)
	c.answerModification(corev1.PersistentVolumeClaimModifyVolumeInfeasible)
	c.runAdvised(c.advises(reasons.VolumeModifying, "rejects VolumeAttributesClass too-fast"))
	c.ready()

	c.edit(attributesClass("fast"))
	c.volumeRequests("fast", all...)
	c.answerModification("")
	c.withoutNotice(reasons.VolumeModifying)

	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Storage.VolumeAttributesClassName = nil })
	c.ready()
	c.sameProcesses(running)
	c.replaceOnRequest("demo-2")
	c.volumeRequests("fast", "demo-0", "demo-1")
	c.volumeRequests("", "demo-2")
	writing.nothingLost()
}

// runsWithDroppedClass is what happens before Kubernetes 1.34.
func (c *cluster) runsWithDroppedClass() {
	c.t.Helper()
	c.advises(reasons.VolumeAttributesDropped, "Kubernetes drops")
	c.restsReady("persistentvolumeclaims")
	c.replaceOnRequest("demo-1")
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Storage.VolumeAttributesClassName = nil })
	c.withoutNotice(reasons.VolumeAttributesDropped)
}

func TestVolumeAttributes_QuotaRefusesClass(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	if !w.keepsAttributesClass() {
		t.Skip("this Kubernetes has no VolumeAttributesClasses, and so no quotas for them")
	}
	quota := &corev1.ResourceQuota{Namespace: w.namespace, Name: "fast-disks"}
	quota.Spec.Hard = corev1.ResourceList{corev1.ResourcePersistentVolumeClaims: resource.MustParse("0")}
	quota.Spec.ScopeSelector = &corev1.ScopeSelector{MatchExpressions: []corev1.ScopedResourceSelectorRequirement{{
		ScopeName: corev1.ResourceQuotaScopeVolumeAttributesClass, Operator: corev1.ScopeSelectorOpIn, Values: []string{"fast"},
	}}}
	w.must(w.Client.Create(w.ctx, quota))
	c := w.create("demo", spec(1))
	c.ready()
	c.edit(attributesClass("fast"))
	c.advises(reasons.VolumeAttributesRefused, "ResourceQuota fast-disks")
	c.restsReady("persistentvolumeclaims")

	c.edit(attributesClass("medium"))
	c.volumeRequests("medium", "demo-0")
	c.withoutNotice(reasons.VolumeAttributesRefused)
}

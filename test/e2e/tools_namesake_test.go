//go:build e2e

package e2e

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

const scratchDisk = `
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: copy},
 spec: {storageClassName: ` + framework.AttachableClass + `, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
---
apiVersion: v1
kind: Pod
metadata: {name: copy}
spec:
  volumes: [{name: data, persistentVolumeClaim: {claimName: copy}}]
  securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: idle
      image: quorate.local/pause:1
      volumeMounts: [{name: data, mountPath: /data}]
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
`

// Velero's native snapshots bring a disk back under the former name of its PersistentVolume.
func TestTools_CopyUnderTheOriginalsName(t *testing.T) {
	c := onAttachable(t, 1)
	kept, pod := c.fill(), c.pod("demo-0")
	c.applyText(scratchDisk)
	c.kubectl("wait", "--for=condition=Ready", "pod/copy", "--timeout=3m")
	_, err := c.Run(c.ctx, "cp", "-a", c.pathOf(pod)+"/.", c.pathOf(c.pod("copy")))
	c.must(err)
	pvc, scratch, pv := c.volumeOf(pod), c.volumeOf(c.pod("copy")), &corev1.PersistentVolume{}
	c.unseen(func() {
		c.retainPersistentVolume(pvc)
		c.retainPersistentVolume(scratch)
		c.must(c.Client.Get(c.ctx, client.ObjectKey{Name: scratch.Spec.VolumeName}, pv))
		c.kubectl("delete", "pvc/"+pvc.Name, "pvc/copy", "pod/demo-0", "pod/copy")
		// Attachments name the PersistentVolume, so one that outlived it would detach the namesake's disk.
		c.attachedTo(pvc.Spec.VolumeName)
		c.attachedTo(pv.Name)
		c.kubectl("delete", "pv", pvc.Spec.VolumeName, pv.Name)
		pv.ObjectMeta, pv.Status = metav1.ObjectMeta{Name: pvc.Spec.VolumeName}, corev1.PersistentVolumeStatus{}
		pv.Spec.ClaimRef = &corev1.ObjectReference{Namespace: pvc.Namespace, Name: pvc.Name}
		c.must(c.Client.Create(c.ctx, pv))
		c.bringBack(pvc)
	})
	c.asksFor(v1alpha1.ReasonVolumeRebound)
	c.consent(c.proposes("demo-0").ID)
	c.ready()
	c.holds(kept)
}

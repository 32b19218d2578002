package storage

import (
	"context"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/fake"
)

func storageOf(size string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(size)}
}

// boundPVC asks for 2Gi and has 1Gi.
func boundPVC() (*corev1.PersistentVolumeClaim, *corev1.PersistentVolume) {
	pvc := &corev1.PersistentVolumeClaim{
		Namespace: "default", Name: "data",
		Spec: corev1.PersistentVolumeClaimSpec{
			VolumeName: "pvc-1", Resources: corev1.VolumeResourceRequirements{Requests: storageOf("2Gi")},
		},
		Status: corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound, Capacity: storageOf("1Gi")},
	}
	pv := &corev1.PersistentVolume{
		Name: "pvc-1", Annotations: map[string]string{
			provisionedBy: ProvisionerName, nodeAnnotation: "worker-1",
		},
		Spec: corev1.PersistentVolumeSpec{Capacity: storageOf("1Gi")},
	}
	return pvc, pv
}

func TestResize_Expands(t *testing.T) {
	pvc, pv := boundPVC()
	client, grown := fake.NewClientset(pvc, pv), int64(0)
	r := &Resizer{Client: client, Provisioner: ProvisionerName, Grow: func(_ context.Context, node, name string, size int64) error {
		if node != "worker-1" || name != "pvc-1" {
			t.Errorf("volume %s of %s grows, want pvc-1 of worker-1", name, node)
		}
		grown = size
		return nil
	}}
	if err := r.resize(t.Context(), pvc); err != nil {
		t.Fatal(err)
	}
	if grown != 2<<30 {
		t.Errorf("the volume was grown to %d bytes, want 2Gi", grown)
	}
	gotPV, _ := client.CoreV1().PersistentVolumes().Get(t.Context(), "pvc-1", metav1.GetOptions{})
	got, _ := client.CoreV1().PersistentVolumeClaims("default").Get(t.Context(), "data", metav1.GetOptions{})
	if gotPV.Spec.Capacity.Storage().String() != "2Gi" || got.Status.Capacity.Storage().String() != "2Gi" {
		t.Errorf("the volume has %s and the PVC's status says %s, want 2Gi in both",
			gotPV.Spec.Capacity.Storage(), got.Status.Capacity.Storage())
	}
}

func TestResize_ReportsFailureInPVC(t *testing.T) {
	pvc, pv := boundPVC()
	client := fake.NewClientset(pvc, pv)
	r := &Resizer{Client: client, Provisioner: ProvisionerName, Grow: func(context.Context, string, string, int64) error { return errors.New("disk full") }}
	if err := r.resize(t.Context(), pvc); err == nil {
		t.Error("got no error, so the expansion would not be retried")
	}
	got, _ := client.CoreV1().PersistentVolumeClaims("default").Get(t.Context(), "data", metav1.GetOptions{})
	if len(got.Status.Conditions) != 1 || got.Status.Conditions[0].Message != "disk full" {
		t.Errorf("conditions are %v, want a ControllerResizeError that says why", got.Status.Conditions)
	}
}

func TestResize_OnlyOwnBoundVolumes(t *testing.T) {
	for name, change := range map[string]func(*corev1.PersistentVolumeClaim, *corev1.PersistentVolume){
		"another provisioner's": func(_ *corev1.PersistentVolumeClaim, pv *corev1.PersistentVolume) {
			pv.Annotations[provisionedBy] = "other"
		},
		"not bound": func(c *corev1.PersistentVolumeClaim, _ *corev1.PersistentVolume) {
			c.Status.Phase = corev1.ClaimPending
		},
		"large enough": func(c *corev1.PersistentVolumeClaim, _ *corev1.PersistentVolume) {
			c.Status.Capacity = storageOf("2Gi")
		},
	} {
		pvc, pv := boundPVC()
		change(pvc, pv)
		r := &Resizer{Client: fake.NewClientset(pvc, pv), Provisioner: ProvisionerName, Grow: func(context.Context, string, string, int64) error {
			t.Errorf("expanded a volume that is %s", name)
			return nil
		}}
		if err := r.resize(t.Context(), pvc); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

package member

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// VolumeRequest returns the size that an incarnation's new PVC requests.
func VolumeRequest(c *v1alpha1.EtcdCluster, i state.Incarnation) resource.Quantity {
	return Bytes(c, i.VolumeSize)
}

// Bytes converts a number of bytes to a quantity, using the spec's notation if the sizes are equal. 0 means the size in
// the spec.
func Bytes(c *v1alpha1.EtcdCluster, n int64) resource.Quantity {
	for _, q := range []*resource.Quantity{new(StorageSize(c)), c.Spec.Storage.MaxSize} {
		if q != nil && (n == 0 || q.Value() == n) {
			return *q
		}
	}
	return *resource.NewQuantity(n, resource.BinarySI)
}

func sizeInSpec(c *v1alpha1.EtcdCluster, i state.Incarnation) int64 {
	if i.SizeInSpec != 0 {
		return i.SizeInSpec
	}
	return new(StorageSize(c)).Value()
}

// RecordSizeInSpec records the size, in bytes, that the spec requested for a volume.
func RecordSizeInSpec(pvc *corev1.PersistentVolumeClaim, size int64) {
	metadata.SetAnnotation(pvc, metadata.AnnotationStorageSize, strconv.FormatInt(size, 10))
}

// Grow changes the PVC's requested size. For a full volume it also records the time, because Kubernetes keeps the
// container exit that reported the full disk after it is no longer true.
func Grow(pvc *corev1.PersistentVolumeClaim, size resource.Quantity, full bool, now time.Time) {
	if pvc.Spec.Resources.Requests == nil {
		pvc.Spec.Resources.Requests = corev1.ResourceList{}
	}
	pvc.Spec.Resources.Requests[corev1.ResourceStorage] = size
	if full {
		metadata.SetAnnotation(pvc, metadata.AnnotationGrownFull, now.UTC().Format(time.RFC3339))
	}
}

// readSize fills in the PVC's requested size, the capacity of its volume, and the state of its expansion.
func readSize(pvc *corev1.PersistentVolumeClaim, v *state.Volume) {
	v.Request = pvc.Spec.Resources.Requests.Storage().Value()
	v.Capacity = pvc.Status.Capacity.Storage().Value()
	status := string(pvc.Status.AllocatedResourceStatuses[corev1.ResourceStorage])
	for _, cond := range pvc.Status.Conditions {
		// A provider's error stays on the PVC until the whole expansion is done (kubernetes-csi external-resizer,
		// pkg/controller/resize_status.go).
		over := cond.Type == corev1.PersistentVolumeClaimControllerResizeError && strings.HasPrefix(status, "NodeResize")
		if cond.Status == corev1.ConditionTrue && !v.Growth.Failed && !over {
			readGrowth(cond, &v.Growth)
		}
	}
	switch {
	case strings.HasSuffix(status, "Infeasible"):
		v.Growth.Failed, v.Growth.Infeasible = true, true
		v.Growth.Waiting = strings.TrimPrefix(v.Growth.Waiting+", "+status, ", ")
	case v.Growth.Waiting == "":
		v.Growth.Waiting = status
	}
}

// readGrowth reads the state of the expansion from a PVC condition. Provider errors can be distinguished only by their
// text and codes: FailedPrecondition means that the volume is in use (CSI specification, ControllerExpandVolume), and
// the other two errors mean that Amazon requires hours between two changes of a volume (aws-ebs-csi-driver,
// pkg/cloud/cloud.go). Their messages are different each time.
func readGrowth(cond corev1.PersistentVolumeClaimCondition, g *state.VolumeExpansion) {
	g.Waiting = ReasonAndMessage(string(cond.Type), cond.Message)
	atProvider := cond.Type == corev1.PersistentVolumeClaimControllerResizeError
	g.Failed = atProvider || cond.Type == corev1.PersistentVolumeClaimNodeResizeError
	g.InUse = atProvider && strings.Contains(cond.Message, "code = FailedPrecondition")
	g.TooSoon = atProvider && (strings.Contains(cond.Message, "VolumeModificationRateExceeded") ||
		strings.Contains(cond.Message, "in OPTIMIZING state"))
	if g.TooSoon {
		g.Waiting = "the storage provider requires several hours between modifications of a volume"
	}
}

// QuotaSize is the volume size from which the default quota follows.
func QuotaSize(c *v1alpha1.EtcdCluster, i state.Incarnation) int64 {
	if i.QuotaSize > 0 {
		return i.QuotaSize
	}
	size := StorageSize(c)
	return size.Value()
}

// DerivesQuota reports whether the quota is derived from the volume size because the spec does not set one.
func DerivesQuota(c *v1alpha1.EtcdCluster) bool {
	return c.Spec.Storage.Ephemeral == nil && (c.Spec.Etcd == nil || c.Spec.Etcd.QuotaBackendBytes == nil)
}

// RecordCopies records what defragmentations may have left on the volume.
func RecordCopies(pvc *corev1.PersistentVolumeClaim, c state.DefragmentationLeftovers) {
	if c == (state.DefragmentationLeftovers{}) {
		delete(pvc.Annotations, metadata.AnnotationCopies)
		return
	}
	metadata.SetAnnotation(pvc, metadata.AnnotationCopies, fmt.Sprintf("%d %d %s", c.Left, c.Begun, c.Container))
}

// copies reads the record; what cannot be read counts as none.
func copies(pvc *corev1.PersistentVolumeClaim) (c state.DefragmentationLeftovers) {
	// the last one may be empty
	_, _ = fmt.Sscan(pvc.Annotations[metadata.AnnotationCopies], &c.Left, &c.Begun, &c.Container)
	return c
}

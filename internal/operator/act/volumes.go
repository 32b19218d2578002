package act

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/sizing"
	"github.com/quorate/quorate/internal/operator/steps"
)

// refusedRetry is the delay before a rejected size is requested again. The operator has no permission to see
// StorageClasses and quotas, so no event signals when one has changed.
const refusedRetry = 5 * time.Minute

// refusedVolumeSize is a volume size that Kubernetes refused. It is remembered, so that the operator does not ask again
// in every reconcile.
type refusedVolumeSize struct {
	size  int64
	until time.Time
	pvc   steps.PVC
	err   error
}

// resizeVolumes changes the requested size of the PVCs. One rejection does not block the others.
func (e *Executor) resizeVolumes(ctx context.Context, c *state.Cluster, s steps.ResizeVolumes) error {
	w, mem, now := e.writer(c), e.memoryOf(c), e.Expect.now()
	if last := mem.refusedVolumeSize; last.size == s.Size && now.Before(last.until) {
		return volumeResizeRefusedError(c, s, last.pvc, last.err)
	}
	size := member.Bytes(w.cluster, s.Size)
	var errs []error
	var refused []refusedVolumeSize
	for _, target := range s.PVCs {
		pvc := &corev1.PersistentVolumeClaim{}
		pvc.Namespace, pvc.Name = w.cluster.Namespace, target.Name
		err := w.change(ctx, pvc, target.UID, func() {
			member.Grow(pvc, size, s.Full, volumeGrowthTimestamp(c, target.Name, now))
			member.RecordSizeInSpec(pvc, s.SizeInSpec)
		})
		if apierrors.IsForbidden(err) || apierrors.IsInvalid(err) {
			refused = append(refused, refusedVolumeSize{size: s.Size, until: now.Add(refusedRetry), pvc: target, err: err})
		} else {
			errs = append(errs, err)
		}
	}
	if len(refused) > 0 {
		// One rejection is enough to report: the PVCs have the same class and request the same size.
		mem.refusedVolumeSize = refused[0]
		errs = append(errs, volumeResizeRefusedError(c, s, refused[0].pvc, refused[0].err))
	}
	return errors.Join(errs...)
}

// volumeGrowthTimestamp returns the time to record for the growth of the PVC named target: now, or the last exit of the
// container that uses the PVC if that is later, because the kubelet's clock may be ahead. If the container appeared to
// exit after the volume had grown, the volume would keep growing.
func volumeGrowthTimestamp(c *state.Cluster, target string, now time.Time) time.Time {
	for _, m := range c.Members {
		if on := m.Volume != nil && m.Volume.Name == target && m.Pod != nil; on && m.Pod.LastExit != nil &&
			m.Pod.LastExit.At.After(now) {
			return m.Pod.LastExit.At
		}
	}
	return now
}

// volumeResizeRefusedError says what Kubernetes rejected, and what an administrator can do.
func volumeResizeRefusedError(c *state.Cluster, s steps.ResizeVolumes, target steps.PVC, cause error) error {
	was, wanted := resource.NewQuantity(target.Request, resource.BinarySI), resource.NewQuantity(s.Size, resource.BinarySI)
	field := "storage.size"
	if inSpec := member.StorageSize(c.Object); c.Object.Spec.Storage.MaxSize != nil && s.Size != inSpec.Value() {
		field = "storage.maxSize" // the volumes grow by themselves
	}
	owner := "MEMBER"
	for _, m := range c.MembersWith(func(m state.Member) bool { return m.Volume != nil && m.Volume.Name == target.Name }) {
		owner = m.Name
	}
	// Without a resizer, an allowed expansion neither happens nor can be taken back.
	advice := reasons.RevertSizeOrReplace.With(field, was, c.Object.Name, owner, c.Object.Namespace)
	switch {
	case strings.Contains(cause.Error(), "less than previous value"): // without RecoverVolumeExpansionFailure
		advice = reasons.ReplaceToCancelExpansion.With(v1alpha1.AnnotationReplaceMember, field, was)
	case s.Size < target.Request:
		advice = reasons.SetSize.With(field, was)
	case strings.Contains(cause.Error(), "exceeded quota"):
		advice = reasons.RevertSizeOrRaiseQuota.With(field, was)
	case strings.Contains(cause.Error(), "usage per PersistentVolumeClaim"):
		advice = reasons.RevertSizeOrChangeLimitRange.With(field, was)
	case sizing.DownOnFullVolumes(c) && sizing.CommonVolumeSize(c) <= target.Request: // a new volume would be no larger
		advice = reasons.SetSize.With("storage.size", wanted)
	case sizing.DownOnFullVolumes(c):
		advice = reasons.RecoverToNewVolumes.With(c.Object.Name, c.Object.Namespace)
	}
	about := fmt.Sprintf("%s to %s: %s", was, wanted, apiServerMessage(cause))
	return &RefusedError{Step: s, Problems: reasons.Problems{reasons.GrowthRefused.With(about).Do(advice).Blocking()}}
}

// apiServerMessage returns the API server's own message, without the context that the operator has wrapped around the
// error.
func apiServerMessage(err error) string {
	var status apierrors.APIStatus
	if errors.As(err, &status) {
		return status.Status().Message
	}
	return err.Error()
}

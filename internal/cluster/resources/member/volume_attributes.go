package member

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/state"
)

func readAttributes(pvc *corev1.PersistentVolumeClaim) state.VolumeAttributes {
	return state.VolumeAttributes{
		Requested:    ptr.Deref(pvc.Spec.VolumeAttributesClassName, ""),
		Current:      ptr.Deref(pvc.Status.CurrentVolumeAttributesClassName, ""),
		Modification: readModification(pvc),
	}
}

// readModification ignores a status that is about an earlier class. Pending is an exception, because some resizers set
// it without a target (kubernetes-csi external-resizer, pkg/modifycontroller/modify_status.go).
func readModification(pvc *corev1.PersistentVolumeClaim) state.Modification {
	failed := slices.ContainsFunc(pvc.Status.Conditions, func(c corev1.PersistentVolumeClaimCondition) bool {
		return c.Type == corev1.PersistentVolumeClaimVolumeModifyVolumeError && c.Status == corev1.ConditionTrue
	})
	switch s := pvc.Status.ModifyVolumeStatus; {
	case s == nil:
		return state.ModificationNotBegun
	case s.Status == corev1.PersistentVolumeClaimModifyVolumePending:
		return state.ModificationPending
	case s.TargetVolumeAttributesClassName != ptr.Deref(pvc.Spec.VolumeAttributesClassName, ""):
		return state.ModificationNotBegun
	case s.Status == corev1.PersistentVolumeClaimModifyVolumeInfeasible:
		return state.ModificationInfeasible
	case failed:
		return state.ModificationFailing
	default:
		return state.ModificationInProgress
	}
}

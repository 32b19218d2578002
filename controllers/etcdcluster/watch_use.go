package etcdcluster

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/quorate/quorate/internal/operator/observe"
)

// When a Pod is about to disappear, Kubernetes updates the Pod counts of the PodDisruptionBudget, and marks the PVC as
// unused. Neither event tells the operator anything, and both can arrive before the Pod's deletion. A reconcile at that
// moment would still find the Pod, which would delay its replacement by one observation.

// pdbChanged filters out updates that change only the Pod counts of a PodDisruptionBudget.
func pdbChanged() predicate.Predicate {
	return fieldsChangedPredicate(func(b *policyv1.PodDisruptionBudget) any {
		kept := *b
		kept.ResourceVersion, kept.Status = "", policyv1.PodDisruptionBudgetStatus{}
		return []any{kept, observe.IsPDBSettled(b)}
	})
}

// pvcChanged filters out updates that change only whether a PVC is in use.
func pvcChanged() predicate.Predicate {
	return fieldsChangedPredicate(func(pvc *corev1.PersistentVolumeClaim) any {
		kept := *pvc
		kept.ResourceVersion = ""
		kept.Status.Conditions = slices.DeleteFunc(slices.Clone(pvc.Status.Conditions),
			func(c corev1.PersistentVolumeClaimCondition) bool {
				return c.Type == corev1.PersistentVolumeClaimUnused
			})
		return kept
	})
}

// fieldsChangedPredicate filters out updates that leave the relevant fields unchanged.
func fieldsChangedPredicate[T client.Object](matters func(T) any) predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, ok1 := e.ObjectOld.(T)
		after, ok2 := e.ObjectNew.(T)
		return !ok1 || !ok2 || !equality.Semantic.DeepEqual(matters(before), matters(after))
	}}
}

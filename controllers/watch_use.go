package controllers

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

// When a Pod is about to go, Kubernetes counts the remaining Pods in the PodDisruptionBudget, and notes on the claim
// that no Pod uses it. The operator learns nothing from either event, and both can arrive before the deletion of the
// Pod. A look at that time would still find the Pod, and its successor would be created one observation later.

// budgetChanged drops updates of a PodDisruptionBudget that only count Pods.
func budgetChanged() predicate.Predicate {
	return changed(func(b *policyv1.PodDisruptionBudget) any {
		kept := *b
		kept.ResourceVersion, kept.Status = "", policyv1.PodDisruptionBudgetStatus{}
		return []any{kept, observe.BudgetObserved(b)}
	})
}

// claimChanged drops updates of a volume claim that only say whether a Pod uses it.
func claimChanged() predicate.Predicate {
	return changed(func(claim *corev1.PersistentVolumeClaim) any {
		kept := *claim
		kept.ResourceVersion = ""
		kept.Status.Conditions = slices.DeleteFunc(slices.Clone(claim.Status.Conditions),
			func(c corev1.PersistentVolumeClaimCondition) bool {
				return c.Type == corev1.PersistentVolumeClaimUnused
			})
		return kept
	})
}

// changed drops updates that change nothing that matters.
func changed[T client.Object](matters func(T) any) predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, ok1 := e.ObjectOld.(T)
		after, ok2 := e.ObjectNew.(T)
		return !ok1 || !ok2 || !equality.Semantic.DeepEqual(matters(before), matters(after))
	}}
}

package main

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// disruption is the controller that counts the Pods of PodDisruptionBudgets.
type disruption struct{ client client.Client }

// Reconcile counts those of one, which has the name of its cluster.
func (d disruption) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	var pdb policyv1.PodDisruptionBudget
	if err := d.client.Get(ctx, req.NamespacedName, &pdb); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	selector, err := metav1.LabelSelectorAsSelector(pdb.Spec.Selector)
	if err != nil {
		return ctrl.Result{}, fmt.Errorf("selector of PodDisruptionBudget %s: %w", pdb.Name, err)
	}
	var pods corev1.PodList
	of := client.MatchingFields{byCluster: req.Name}
	if err := d.client.List(ctx, &pods, client.InNamespace(req.Namespace), of); err != nil {
		return ctrl.Result{}, fmt.Errorf("list the Pods of %s: %w", pdb.Name, err)
	}
	now := policyv1.PodDisruptionBudgetStatus{
		ObservedGeneration: pdb.Generation,
		DesiredHealthy:     int32(pdb.Spec.MinAvailable.IntValue()),
	}
	for i := range pods.Items {
		if !selector.Matches(labels.Set(pods.Items[i].Labels)) {
			continue
		}
		now.ExpectedPods++
		for _, cond := range pods.Items[i].Status.Conditions {
			if cond.Type == corev1.PodReady && cond.Status == corev1.ConditionTrue {
				now.CurrentHealthy++
			}
		}
	}
	now.DisruptionsAllowed = max(0, now.CurrentHealthy-now.DesiredHealthy)
	if equality.Semantic.DeepEqual(now, pdb.Status) {
		return ctrl.Result{}, nil
	}
	pdb.Status = now
	err = d.client.Status().Update(ctx, &pdb)
	if apierrors.IsConflict(err) {
		return ctrl.Result{RequeueAfter: probePeriod}, nil // the cache lags
	}
	return ctrl.Result{}, client.IgnoreNotFound(err)
}

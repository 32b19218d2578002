package etcdcluster

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/status"
)

// skipClusterWithUnreadableSpec handles a cluster whose spec cannot be decoded: it reports the error in the status, and
// changes nothing else. It drops the in-memory state, as an operator restart would, because that state would be stale
// by the time the spec is corrected.
func (r *Reconciler) skipClusterWithUnreadableSpec(
	ctx context.Context, req ctrl.Request, unreadable *unreadableSpecError,
) (ctrl.Result, error) {
	log.FromContext(ctx).Info("Skipping the cluster until its spec is corrected", "cause", unreadable.err.Error())
	err := r.reportUnreadableSpec(ctx, unreadable)
	if apierrors.IsConflict(err) {
		return ctrl.Result{RequeueAfter: r.Conflicts.When(req)}, nil
	}
	err = errors.Join(client.IgnoreNotFound(err), r.forget(ctx, req))
	r.Metrics.markSpecUnreadable(req.NamespacedName)
	return ctrl.Result{}, err
}

// reportUnreadableSpec writes the status if it changed. It uses the unstructured object, because a typed one cannot
// hold the invalid spec.
func (r *Reconciler) reportUnreadableSpec(ctx context.Context, unreadable *unreadableSpecError) error {
	obj, err := decodeWithoutSpec(unreadable.stored)
	if err != nil {
		return err
	}
	before := obj.Status.DeepCopy()
	obj.Status.ObservedGeneration = new(obj.Generation)
	problems := reasons.Problems{reasons.Wait(v1alpha1.ReasonInvalidSpec, unreadable.Error())}
	obj.Status.Waits = reasons.Waits(r.Observer.Now(), problems, before.Waits)
	for _, cond := range append(unreadableSpecConditions(obj, unreadable), reasons.ActionRequired(obj.Status.Waits)) {
		cond.Reason, cond.ObservedGeneration = v1alpha1.ReasonInvalidSpec, obj.Generation
		meta.SetStatusCondition(&obj.Status.Conditions, cond)
	}
	r.addManualLinks(&obj.Status, problems)
	if equality.Semantic.DeepEqual(before, &obj.Status) {
		return nil
	}
	was := meta.FindStatusCondition(before.Conditions, v1alpha1.ConditionActionRequired)
	is := *meta.FindStatusCondition(obj.Status.Conditions, v1alpha1.ConditionActionRequired)
	changes := r.recentEntriesForConditions(before, []metav1.Condition{is}, obj.Status.Waits, r.Observer.Now())
	obj.Status.Recent = prependRecent(changes, before.Recent)
	stored := unreadable.stored.DeepCopy()
	if stored.Object["status"], err = runtime.DefaultUnstructuredConverter.ToUnstructured(&obj.Status); err != nil {
		return fmt.Errorf("encode the status: %w", err)
	}
	if err := r.Client.Status().Update(ctx, stored); err != nil {
		return fmt.Errorf("write the status: %w", err)
	}
	r.emitConditionEvent(ctx, obj, was, is)
	return nil
}

// decodeWithoutSpec decodes the EtcdCluster with an empty spec, for its metadata and status. The status may date from
// when the spec was still valid.
func decodeWithoutSpec(stored *unstructured.Unstructured) (*v1alpha1.EtcdCluster, error) {
	rest := stored.DeepCopy()
	rest.Object["spec"] = map[string]any{}
	obj := &v1alpha1.EtcdCluster{}
	if err := Decode(rest, obj); err != nil {
		return nil, err
	}
	return obj, nil
}

// unreadableSpecConditions returns the conditions of a cluster whose members the operator does not check.
func unreadableSpecConditions(obj *v1alpha1.EtcdCluster, unreadable *unreadableSpecError) []metav1.Condition {
	message := state.Truncate(fmt.Sprintf("%v. No data is lost and running members keep running, but no member is "+
		"started, repaired or given a new certificate until you correct the spec: kubectl --namespace %s edit "+
		"etcdclusters.quorate.dev %s", unreadable, obj.Namespace, obj.Name), status.MaxMessage)
	list := []metav1.Condition{
		{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Message: message},
		{Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionFalse, Message: message},
	}
	for _, name := range []string{
		v1alpha1.ConditionAvailable, v1alpha1.ConditionDegraded, v1alpha1.ConditionCertificatesValid,
	} {
		if name != v1alpha1.ConditionCertificatesValid || meta.FindStatusCondition(obj.Status.Conditions, name) != nil {
			list = append(list, metav1.Condition{
				Type: name, Status: metav1.ConditionUnknown, Message: "not checked while the spec cannot be read",
			})
		}
	}
	return list
}

package takeover

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/plugin/cli"
)

// adoptManager is the field manager of this command's changes, until disown removes it.
const adoptManager = "kubectl-quorate-adopt"

// disown gives up the fields that this command has changed in an object that another tool deploys. Otherwise the next
// server-side apply, such as an upgrade with Helm 4, would conflict with them, or leave them behind in a block that it
// removes.
func (a *adopter) disown(ctx context.Context, obj client.Object) error {
	// Every write, such as one of the status, can reorder the list. The patch's test then fails as invalid.
	err := retry.OnError(retry.DefaultRetry, apierrors.IsInvalid, func() error {
		i := slices.IndexFunc(obj.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
			return e.Manager == adoptManager
		})
		if i < 0 {
			return nil
		}
		patch := fmt.Appendf(nil, `[{"op":"test","path":"/metadata/managedFields/%d/manager","value":%q},`+
			`{"op":"remove","path":"/metadata/managedFields/%[1]d"}]`, i, adoptManager)
		err := a.Source.Client.Patch(ctx, obj, client.RawPatch(types.JSONPatchType, patch))
		if apierrors.IsInvalid(err) {
			return cmp.Or(a.Source.Client.Get(ctx, client.ObjectKeyFromObject(obj), obj), err)
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("give up the fields of %s: %w", obj.GetName(), err)
	}
	return nil
}

// setAdopt changes one field of spec.adopt.
func (a *adopter) setAdopt(ctx context.Context, field string, value any) error {
	ch := cli.Change{Cluster: a.cluster, Spec: map[string]any{"adopt": map[string]any{field: value}}}
	ch.Manager, ch.Then = adoptManager, func(patched client.Object) {
		if err := a.disown(ctx, patched); err != nil {
			a.say("Server-side apply may fail to remove spec.adopt later: " + err.Error())
		}
	}
	return a.CarryOut(ctx, cli.ChangeOptions{NoWait: true, DryRun: a.options.DryRun}, ch)
}

// changeSet applies an edit to the current StatefulSet.
func (a *adopter) changeSet(ctx context.Context, edit func(*appsv1.StatefulSet) *appsv1.StatefulSet) error {
	set, err := statefulSet(ctx, a.Plugin, a.old.set.Name)
	if err != nil {
		return err
	}
	edited := edit(set)
	if !equality.Semantic.DeepEqual(set, edited) {
		if err := patchTo(ctx, client.WithFieldOwner(a.Source.Client, adoptManager), set, edited); err != nil {
			return err
		}
	}
	if !equality.Semantic.DeepEqual(set.Spec.Replicas, edited.Spec.Replicas) {
		a.sayAgain(fmt.Sprintf("Scaled StatefulSet %s to %d", set.Name, *edited.Spec.Replicas))
	}
	a.old.set, a.old.source.StatefulSet = edited, edited
	return a.disown(ctx, edited.DeepCopy())
}

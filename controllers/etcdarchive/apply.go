package etcdarchive

import (
	"context"
	"encoding/json"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// apply writes an object if it differs from what was applied last. It takes over an object that a former EtcdArchive
// has left.
func (r *Reconciler) apply(ctx context.Context, a *v1alpha1.EtcdArchive, desired client.Object) error {
	hash, err := json.Marshal(desired)
	if err != nil {
		return fmt.Errorf("encode %s: %w", desired.GetName(), err)
	}
	jobs.SetDesired(desired, string(hash))
	present, err := r.present(ctx, desired)
	switch {
	case err != nil:
		return err
	case present == nil:
	case metav1.IsControlledBy(present, a):
		if jobs.SameDesired(present, desired) {
			return nil
		}
	case !Left(present, a.Name):
		return &foreignError{object: desired, owner: metav1.GetControllerOf(present)}
	default:
		if err := r.mayAdopt(ctx, a); err != nil {
			return err
		}
	}
	//nolint:staticcheck // the typed apply wants generated configurations of all that a Pod has
	if err := r.Client.Patch(ctx, desired, client.Apply, fieldOwner, client.ForceOwnership); err != nil {
		return fmt.Errorf("apply %s: %w", desired.GetName(), err)
	}
	return nil
}

// present is the existing object with the name of the desired one; nil if there is no such object. The cache only has
// objects with the label of archives. So the API server is asked as well before an object is made.
func (r *Reconciler) present(ctx context.Context, desired client.Object) (metav1.Object, error) {
	cached, _ := desired.DeepCopyObject().(client.Object)
	err := r.Client.Get(ctx, client.ObjectKeyFromObject(desired), cached)
	if err == nil {
		return cached, nil
	}
	if !apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("read %s: %w", desired.GetName(), err)
	}
	var list metav1.PartialObjectMetadataList
	kind := desired.GetObjectKind().GroupVersionKind()
	kind.Kind += "List"
	list.SetGroupVersionKind(kind)
	err = r.Live.List(ctx, &list, client.InNamespace(desired.GetNamespace()),
		client.MatchingFields{metav1.ObjectNameField: desired.GetName()})
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", desired.GetName(), err)
	}
	if len(list.Items) == 0 {
		return nil, nil //nolint:nilnil // there is none, and nothing is wrong
	}
	return &list.Items[0], nil
}

// Left reports whether an object was created for the archive of this name but has no owner. Either the owner was
// deleted with --cascade=orphan, or the object was restored from a Kubernetes backup.
func Left(present metav1.Object, archive string) bool {
	labels := present.GetLabels()
	return metav1.GetControllerOf(present) == nil && labels[jobs.LabelArchive] == archive &&
		labels[metadata.ManagedByLabel] == metadata.ManagedBy
}

// mayAdopt returns an error unless the EtcdArchive still exists. Kubernetes deletes an object whose owner is gone.
func (r *Reconciler) mayAdopt(ctx context.Context, a *v1alpha1.EtcdArchive) error {
	live := &v1alpha1.EtcdArchive{}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(a), live); err != nil {
		return fmt.Errorf("read the EtcdArchive: %w", err)
	}
	if live.UID != a.UID || !live.DeletionTimestamp.IsZero() {
		return fmt.Errorf("the EtcdArchive %s is being deleted", a.Name)
	}
	return nil
}

// foreignError says that an object with the needed name belongs to something else.
type foreignError struct {
	object client.Object
	owner  *metav1.OwnerReference
}

func (e *foreignError) Error() string {
	kind, name := e.object.GetObjectKind().GroupVersionKind().Kind, e.object.GetName()
	if e.owner != nil && e.owner.Kind == "EtcdArchive" {
		return fmt.Sprintf("the %s %s belongs to a previous EtcdArchive, and Kubernetes is about to delete it", kind, name)
	}
	return fmt.Sprintf("the %s %s does not belong to this EtcdArchive, so the operator leaves it unchanged: delete it, "+
		"or give the EtcdArchive another name", kind, name)
}

package etcdarchive

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/operator/backups"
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
		if err := r.try(ctx, desired); err != nil {
			return err
		}
	case !Left(present, a.Name):
		return &foreignError{object: desired, owner: metav1.GetControllerOf(present)}
	default:
		if err := r.mayTakeOwnership(ctx, a); err != nil {
			return err
		}
	}
	//nolint:staticcheck // the typed apply wants generated configurations of all that a Pod has
	if err := r.Client.Patch(ctx, desired, client.Apply, fieldOwner, client.ForceOwnership); err != nil {
		return fmt.Errorf("apply %s: %w", desired.GetName(), err)
	}
	return nil
}

// try returns an error if the object is an archiver whose new Pod the API server would reject.
// Invariant: a running archiver is not stopped for such a Pod. An exceeded quota still counts the running one.
func (r *Reconciler) try(ctx context.Context, desired client.Object) error {
	archiver, is := desired.(*appsv1.Deployment)
	if !is {
		return nil
	}
	err := backups.Refusal(ctx, r.Client, archiver, archiver.Spec.Template)
	if err == nil || reasons.OfError(err).Cause == reasons.QuotaExceeded {
		return nil
	}
	return &rejectedError{err}
}

// rejectedError is the answer to the dry run of a Pod. Admission chooses its code.
type rejectedError struct{ error }

func (e *rejectedError) Unwrap() error { return e.error }

// notApplied explains an error of apply that retrying does not fix; nil for any other.
func notApplied(err error, a *v1alpha1.EtcdArchive) *reasons.Problem {
	switch foreign, is := errors.AsType[*foreignError](err); {
	case is:
		return new(foreign.problem())
	case errors.As(err, new(*rejectedError)), apierrors.IsForbidden(err), apierrors.IsInvalid(err):
		return backups.OfRefusal(err, a.Spec.ClusterName)
	default:
		return nil
	}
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
		return nil, nil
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

// mayTakeOwnership returns an error unless the EtcdArchive still exists. Kubernetes deletes an object whose owner is
// gone.
func (r *Reconciler) mayTakeOwnership(ctx context.Context, a *v1alpha1.EtcdArchive) error {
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

func (e *foreignError) Error() string { return e.problem().Text() }

func (e *foreignError) problem() reasons.Problem {
	kind, name := e.object.GetObjectKind().GroupVersionKind().Kind, e.object.GetName()
	why := "does not belong to this EtcdArchive, so the operator leaves it unchanged"
	if e.owner != nil && e.owner.Kind == "EtcdArchive" {
		why = "belongs to a previous EtcdArchive, and Kubernetes is about to delete it"
	}
	return reasons.NameTaken.With(fmt.Sprintf("the %s %s %s", kind, name, why)).About(name)
}

package act

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/dryrun"
	"github.com/quorate/quorate/internal/operator/owned"
)

// apply creates an object or keeps it as desired. It takes over an object that a former EtcdArchive has left.
func (e Executor) apply(ctx context.Context, a *v1alpha1.EtcdArchive, desired client.Object) error {
	owned.Record(desired)
	present, err := e.findExisting(ctx, desired)
	switch {
	case err != nil:
		return err
	case present == nil:
		return e.Client.Create(ctx, desired.DeepCopyObject().(client.Object))
	case metav1.IsControlledBy(present, a):
	case !backups.Left(present, a.Name):
		return &foreignError{object: desired, owner: metav1.GetControllerOf(present)}
	default:
		if err := e.mayTakeOwnership(ctx, a); err != nil {
			return err
		}
	}
	_, err = e.Memory.reconcilerOf(a).Keep(present, desired, func(live, wanted client.Object) error {
		if err := e.dryRunArchiver(ctx, wanted); err != nil {
			return err
		}
		return e.Client.Patch(ctx, wanted, owned.Patch(live))
	})
	return err
}

// dryRunArchiver returns an error if the object is an archiver whose new Pod the API server would reject.
// Invariant: a running archiver is not stopped for such a Pod. An exceeded quota still counts the running one.
func (e Executor) dryRunArchiver(ctx context.Context, desired client.Object) error {
	archiver, is := desired.(*appsv1.Deployment)
	if !is {
		return nil
	}
	err := e.dryRunPod(ctx, archiver, archiver.Spec.Template)
	if err == nil || dryrun.Classify(err) == dryrun.OverQuota {
		return nil
	}
	return &rejectedError{err}
}

// rejectedError is the answer to the dry run of a Pod. Admission chooses its code.
type rejectedError struct{ error }

func (e *rejectedError) Unwrap() error { return e.error }

// notApplied explains an error of apply that retrying does not fix; nil for any other.
func notApplied(err error, a *v1alpha1.EtcdArchive) *reasons.Problem {
	_, rejected := errors.AsType[*rejectedError](err)
	switch foreign, is := errors.AsType[*foreignError](err); {
	case is:
		return new(foreign.problem())
	case rejected, apierrors.IsForbidden(err), apierrors.IsInvalid(err):
		return backups.OfRefusal(err, a.Spec.ClusterName)
	default:
		return nil
	}
}

// findExisting returns the object with the name of the desired one; nil if there is no such object. The cache only has
// objects with the label of archives. So the API server is asked as well before an object is made.
func (e Executor) findExisting(ctx context.Context, desired client.Object) (client.Object, error) {
	var cached client.Object = &batchv1.CronJob{}
	var list client.ObjectList = &batchv1.CronJobList{}
	switch desired.(type) {
	case *appsv1.Deployment:
		cached, list = &appsv1.Deployment{}, &appsv1.DeploymentList{}
	case *batchv1.Job:
		cached, list = &batchv1.Job{}, &batchv1.JobList{}
	}
	err := e.Client.Get(ctx, client.ObjectKeyFromObject(desired), cached)
	if err == nil {
		return cached, nil
	}
	if apierrors.IsNotFound(err) { // the operator may list these kinds, but not get them
		err = e.Live.List(ctx, list, client.InNamespace(desired.GetNamespace()),
			client.MatchingFields{metav1.ObjectNameField: desired.GetName()})
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", desired.GetName(), err)
	}
	var live client.Object
	err = meta.EachListItem(list, func(item runtime.Object) error {
		live, _ = item.(client.Object)
		return nil
	})
	return live, err
}

// mayTakeOwnership returns an error unless the EtcdArchive still exists. Kubernetes deletes an object whose owner is
// gone.
func (e Executor) mayTakeOwnership(ctx context.Context, a *v1alpha1.EtcdArchive) error {
	live := &v1alpha1.EtcdArchive{}
	if err := e.Live.Get(ctx, client.ObjectKeyFromObject(a), live); err != nil {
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
	kind, name := owned.KindOf(e.object), e.object.GetName()
	why := "does not belong to this EtcdArchive, so the operator leaves it unchanged"
	if e.owner != nil && e.owner.Kind == "EtcdArchive" {
		why = "belongs to a previous EtcdArchive, and Kubernetes is about to delete it"
	}
	return reasons.NameTaken.With(fmt.Sprintf("the %s %s %s", kind, name, why)).About(name)
}

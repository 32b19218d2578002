package etcduser

import (
	"context"
	"errors"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources"
)

const userKind = "EtcdUser"

// ownLabels are on every Secret of an EtcdUser. None of them is of quorate.dev: what has such a label counts as a part
// of an EtcdCluster.
func ownLabels() map[string]string {
	return map[string]string{
		resources.ManagedByLabel: resources.ManagedBy, resources.ComponentLabel: resources.ComponentUser,
	}
}

// errNotYet says that Kubernetes is about to show or delete something.
var errNotYet = errors.New("not yet")

// foreignError says that a Secret with the wanted name was not made for this EtcdUser.
type foreignError struct{ name string }

func (e *foreignError) Error() string {
	return fmt.Sprintf("Secret %s does not belong to this EtcdUser, so the operator leaves it unchanged. Delete it, or "+
		"choose another "+
		"name in spec.secrets", e.name)
}

// write creates the desired Secrets, and deletes others that were created for this EtcdUser. A Secret that cannot be
// written does not block the others.
func (r *Reconciler) write(
	ctx context.Context, u *v1alpha1.EtcdUser, wanted []*corev1.Secret, present map[string]*corev1.Secret,
) error {
	var problems []error
	rest := maps.Clone(present)
	for _, s := range wanted {
		delete(rest, s.Name)
		if err := r.put(ctx, u, present[s.Name], s); err != nil {
			problems = append(problems, err)
		}
	}
	if len(problems) > 0 {
		return errors.Join(problems...)
	}
	for _, s := range rest {
		if err := r.remove(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

func (r *Reconciler) put(ctx context.Context, u *v1alpha1.EtcdUser, has, wanted *corev1.Secret) error {
	if has == nil {
		return r.create(ctx, u, wanted)
	}
	if has.Type != wanted.Type { // which Kubernetes never changes
		if err := r.remove(ctx, has); err != nil {
			return err
		}
		return r.create(ctx, u, wanted)
	}
	return r.update(ctx, has, wanted)
}

// update changes what differs. Labels and annotations of others stay.
func (r *Reconciler) update(ctx context.Context, has, wanted *corev1.Secret) error {
	s := has.DeepCopy()
	s.Data, s.OwnerReferences = wanted.Data, wanted.OwnerReferences
	if s.Labels == nil {
		s.Labels = map[string]string{}
	}
	maps.Copy(s.Labels, wanted.Labels)
	if equality.Semantic.DeepEqual(has, s) {
		return nil
	}
	if err := r.Client.Update(ctx, s); err != nil {
		return fmt.Errorf("write Secret %s: %w", s.Name, err)
	}
	return nil
}

// create makes a Secret. Invariant: a Secret that was not made for an EtcdUser of this name is never changed.
func (r *Reconciler) create(ctx context.Context, u *v1alpha1.EtcdUser, wanted *corev1.Secret) error {
	err := r.Client.Create(ctx, wanted)
	if err == nil {
		return nil
	}
	if !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("write Secret %s: %w", wanted.Name, err)
	}
	has := &corev1.Secret{}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(wanted), has); err != nil {
		if apierrors.IsNotFound(err) {
			return errNotYet
		}
		return fmt.Errorf("read Secret %s: %w", wanted.Name, err)
	}
	owner := metav1.GetControllerOf(has)
	switch {
	case owner == nil && left(has): // by an orphaning deletion, or in a backup of Kubernetes' objects
		return r.put(ctx, u, has, wanted)
	case owner != nil && owner.Kind == userKind && owner.Name == u.Name:
		return errNotYet // the cache does not show it yet, or Kubernetes deletes it with a former EtcdUser
	default:
		return &foreignError{name: wanted.Name}
	}
}

func left(s *corev1.Secret) bool {
	for key, value := range ownLabels() {
		if s.Labels[key] != value {
			return false
		}
	}
	return true
}

func (r *Reconciler) remove(ctx context.Context, s *corev1.Secret) error {
	err := r.Client.Delete(ctx, s, client.Preconditions{UID: &s.UID})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete Secret %s: %w", s.Name, err)
	}
	return nil
}

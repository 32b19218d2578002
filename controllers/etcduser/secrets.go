package etcduser

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/operator/dryrun"
)

const userKind = "EtcdUser"

// ownLabels returns the labels of every Secret of an EtcdUser. None has the prefix quorate.dev, because an object with
// such a label counts as part of an EtcdCluster.
func ownLabels() map[string]string {
	return map[string]string{
		metadata.ManagedByLabel: metadata.ManagedBy, metadata.ComponentLabel: metadata.ComponentUser,
	}
}

// foreignSecretError says that a Secret with the wanted name was not created for this EtcdUser.
type foreignSecretError struct{ name string }

func (e *foreignSecretError) Error() string { return e.problem().Text() }

func (e *foreignSecretError) problem() reasons.Problem {
	return reasons.Wait(v1alpha1.ReasonOwnershipConflict,
		"Secret "+e.name+" does not belong to this EtcdUser, so the operator leaves it unchanged").About(e.name).
		Suggest(reasons.RenameSecret)
}

// readLiveSecrets reads the wanted Secrets from the API server. The cache may be behind, and it has neither the Secrets
// of others nor those whose labels were changed.
// Invariant: a Secret that was not created for an EtcdUser is never changed.
func (r *Reconciler) readLiveSecrets(ctx context.Context, u *v1alpha1.EtcdUser, seen *observation) error {
	seen.confirmed, seen.taken = true, map[string]error{}
	for _, wanted := range seen.wanted {
		s := &corev1.Secret{}
		err := r.Live.Get(ctx, client.ObjectKey{Namespace: u.Namespace, Name: wanted.Name}, s)
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("read Secret %s: %w", wanted.Name, err)
		}
		delete(seen.secrets, wanted.Name)
		switch owner := metav1.GetControllerOf(s); {
		case err != nil:
		case metav1.IsControlledBy(s, u), owner == nil && hasOwnLabels(s):
			seen.secrets[s.Name] = s
		case owner != nil && owner.Kind == userKind && owner.Name == u.Name:
			seen.taken[s.Name] = fmt.Errorf("the Secret %s belongs to a deleted EtcdUser of the same name, and "+
				"Kubernetes has not deleted it yet", s.Name)
		default:
			seen.taken[s.Name] = &foreignSecretError{name: s.Name}
		}
	}
	return nil
}

// hasOwnLabels reports whether a Secret has the labels of an EtcdUser's Secrets. If it has no owner, it then belonged
// to an EtcdUser before an orphaning deletion or a restore.
func hasOwnLabels(s *corev1.Secret) bool {
	for key, value := range ownLabels() {
		if s.Labels[key] != value {
			return false
		}
	}
	return true
}

// writeSecrets carries out the decision, and records the written Secrets in the observation. A Secret that cannot be
// written does not block the others, unless the certificate and its key are split between them.
func (r *Reconciler) writeSecrets(ctx context.Context, d decision, seen observation) error {
	split := r.dryRunSplitKeyPair(ctx, d.changes)
	problems := []error{split}
	for _, c := range d.changes {
		if c.half && split != nil {
			continue
		}
		if err := r.writeSecret(ctx, c); err != nil {
			problems = append(problems, err)
			continue
		}
		seen.secrets[c.wanted.Name] = c.wanted
		seen.reconciler.Wrote(c.wanted, c.render(c.wanted))
	}
	if err := errors.Join(problems...); err != nil {
		return err
	}
	for _, s := range d.unwanted {
		if err := r.deleteSecret(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// dryRunSplitKeyPair checks with dry runs that all Secrets with only the certificate or only the key can be written.
// Writing just some of them would replace a working pair with one that does not match.
func (r *Reconciler) dryRunSplitKeyPair(ctx context.Context, changes []secretChange) error {
	halves := slices.DeleteFunc(slices.Clone(changes), func(c secretChange) bool { return !c.half })
	if len(halves) < 2 {
		return nil
	}
	for _, c := range halves {
		err := c.taken
		switch {
		case err != nil:
		case c.has == nil:
			err = wrapWriteError(c.wanted, r.Client.Create(ctx, c.wanted.DeepCopy(), client.DryRunAll))
		case c.has.Type == c.wanted.Type:
			err = wrapWriteError(c.wanted, r.Client.Update(ctx, c.wanted.DeepCopy(), client.DryRunAll))
		default:
			err = r.dryRunReplacementSecret(ctx, c.wanted)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *Reconciler) writeSecret(ctx context.Context, c secretChange) error {
	switch {
	case c.taken != nil:
		return c.taken
	case c.has == nil:
	case c.has.Type == c.wanted.Type:
		return wrapWriteError(c.wanted, r.Client.Update(ctx, c.wanted))
	default: // the type of a Secret is immutable
		if err := r.dryRunReplacementSecret(ctx, c.wanted); err != nil {
			return err
		}
		if err := r.deleteSecret(ctx, c.has); err != nil {
			return err
		}
	}
	return wrapWriteError(c.wanted, r.Client.Create(ctx, c.wanted))
}

// dryRunReplacementSecret checks that Kubernetes would accept a Secret that replaces an existing Secret of another
// type. A taken name and an exceeded quota are ignored, because the old Secret still exists.
// Invariant: a Secret is deleted for another type only if Kubernetes accepts the new one.
func (r *Reconciler) dryRunReplacementSecret(ctx context.Context, s *corev1.Secret) error {
	err := r.Client.Create(ctx, s.DeepCopy(), client.DryRunAll)
	switch dryrun.Classify(err) {
	case dryrun.Accepted, dryrun.OverQuota, dryrun.Unsupported:
		return nil
	default:
		return wrapWriteError(s, err)
	}
}

func wrapWriteError(s *corev1.Secret, err error) error {
	if err != nil {
		return fmt.Errorf("write Secret %s: %w", s.Name, err)
	}
	return nil
}

func (r *Reconciler) deleteSecret(ctx context.Context, s *corev1.Secret) error {
	err := r.Client.Delete(ctx, s, client.Preconditions{UID: &s.UID})
	if err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("delete Secret %s: %w", s.Name, err)
	}
	return nil
}

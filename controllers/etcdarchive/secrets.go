package etcdarchive

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/operator/backups"
)

// readSecrets reads what a restore would mount now. A running archiver keeps the files of a deleted Secret.
func (r *Reconciler) readSecrets(ctx context.Context, a *v1alpha1.EtcdArchive, seen *observation) error {
	var identity *v1alpha1.SecretName
	if e := a.Spec.Encryption; e != nil {
		identity = &e.IdentitySecret
	}
	ca := ptr.Deref(a.Spec.Destination.S3, v1alpha1.S3Destination{}).CASecret
	for _, name := range []*v1alpha1.SecretName{ca, jobs.CredentialsSecret(a.Spec.Destination), identity} {
		if name == nil {
			continue
		}
		clause := "nothing can be restored, because Secret " + name.Name
		switch ids, err := r.readSecret(ctx, a, name.Name, name == identity); {
		case apierrors.IsNotFound(err):
			seen.secret = new(reasons.ObjectNotFound.About(name.Name).Do(reasons.RecreateBackupSecret.With(name.Name)))
			seen.secret.Message = clause + " does not exist"
		case err != nil:
			return fmt.Errorf("read Secret %s: %w", name.Name, err)
		case name == identity:
			seen.keyIDs = ids
			if len(ids) == 0 {
				seen.secret = new(reasons.KeyMissing.With(clause + " has no key").Do(backups.AddKey(a)))
			}
		}
	}
	return nil
}

// secretKeys identifies the encryption keys in one version of a Secret.
type secretKeys struct {
	version string
	ids     []string
}

// readSecret checks that a Secret exists, and identifies its keys if asked to. It reads the Secret itself only if the
// cache lacks it, or shows that the keys may have changed.
func (r *Reconciler) readSecret(
	ctx context.Context, a *v1alpha1.EtcdArchive, name string, withKeys bool,
) (keyIDs []string, err error) {
	key, archive := client.ObjectKey{Namespace: a.Namespace, Name: name}, client.ObjectKeyFromObject(a).String()
	cached := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}}
	known := r.keys.Of(archive)
	if r.Cache != nil && r.Cache.Get(ctx, key, cached) == nil && (!withKeys || cached.ResourceVersion == known.version) {
		return known.ids, nil
	}
	secret := &corev1.Secret{}
	if err := r.Live.Get(ctx, key, secret); err != nil || !withKeys {
		return nil, err
	}
	keyIDs = report.KeyIDs(string(secret.Data["identity"]))
	r.keys.Keep(archive, secretKeys{secret.ResourceVersion, keyIDs})
	return keyIDs, nil
}

// lacksAll reports whether the Secret has keys, but none of those that decrypt a snapshot.
func (o observation) lacksAll(ids []string) bool {
	return len(ids) > 0 && len(o.keyIDs) > 0 && !sets.New(o.keyIDs...).HasAny(ids...)
}

// keyChange identifies a change of the keys that calls for a snapshot outside the schedule; "" if there is none. That
// is when the newest snapshot has lost its key, or when a key was added that may be the one that older ones need.
func (o observation) keyChange(a *v1alpha1.EtcdArchive) string {
	asked := slices.ContainsFunc(a.Status.Waits, func(w v1alpha1.Wait) bool {
		return w.Reason == reasons.KeyMissing.Reason
	})
	switch s := a.Status.NewestSnapshot; {
	case s != nil && o.lacksAll(s.KeyIDs):
		return fmt.Sprint(o.keyIDs, s.Time.Unix())
	case s != nil && asked && !sets.New(s.KeyIDs...).HasAll(o.keyIDs...):
		return fmt.Sprint(o.keyIDs)
	default:
		return ""
	}
}

// unrestorable says why the newest state cannot be restored with the Secrets as they are; nil if nothing shows that.
func (o observation) unrestorable(a *v1alpha1.EtcdArchive) *reasons.Problem {
	switch r := o.report; {
	case o.secret != nil, r == nil:
		return o.secret
	case r.NeedsKey(), o.lacksAll(o.snapshotKeyIDs):
		return new(reasons.KeyMissing.With("the newest state is encrypted with a key that is missing, and cannot be " +
			"restored until the next full copy is stored").Do(backups.AddKey(a)))
	case r.Unreadable && o.stopped != nil:
		return new(o.explain(a, v1alpha1.ReasonNotStored, "the backups cannot be read: ", *o.stopped))
	default:
		return nil
	}
}

// olderLocked asks for the key of older backups. It stops after a day, like the alert for any gap, because the key may
// be lost or revoked.
func (o observation) olderLocked(a *v1alpha1.EtcdArchive, gaps []v1alpha1.ArchiveGap) reasons.Problems {
	if o.report == nil || o.report.Locked == nil || o.unrestorable(a) != nil {
		return nil
	}
	h := *o.report.Locked
	if !slices.ContainsFunc(unseen(gaps, o.now), func(g v1alpha1.ArchiveGap) bool { return g.From.Equal(gap(h).From) }) {
		return nil
	}
	return reasons.Problems{reasons.KeyMissing.With(fmt.Sprintf("backups from %s to %s are encrypted with a key that is "+
		"missing. Newer ones do not need it", timeText(h.From), timeText(h.To))).Do(backups.AddKey(a))}
}

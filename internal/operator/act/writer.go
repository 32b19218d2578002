package act

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/observe"
)

// fieldOwner owns the fields that the operator applies.
const fieldOwner = "quorate"

// writer writes for one cluster, and remembers every write until the cache shows it.
type writer struct {
	client.Client
	live     client.Reader
	expect   *Expectations
	observer *observe.Observer
	cluster  *v1alpha1.EtcdCluster
	reverted func(cluster *v1alpha1.EtcdCluster, message string)
}

func (e *Executor) writer(c *state.Cluster) *writer {
	return &writer{
		Client: e.Client, live: e.Live, expect: e.Expect, observer: e.Observer, cluster: c.Object, reverted: e.Reverted,
	}
}

func (w *writer) key() client.ObjectKey { return client.ObjectKeyFromObject(w.cluster) }

// create creates the object. If one of the same name exists, that is an error.
func (w *writer) create(ctx context.Context, obj client.Object) error {
	if err := w.Create(ctx, obj); err != nil {
		return fmt.Errorf("create %s: %w", describe(obj), err)
	}
	w.expect.Wrote(w.key(), obj)
	return nil
}

// change reads the object from the cache, lets mutate change it, and patches the difference. The patch includes the
// resource version that was read, so a concurrent change is a conflict. Nothing is written if nothing changed.
func (w *writer) change(ctx context.Context, obj client.Object, uid types.UID, mutate func()) error {
	key := client.ObjectKeyFromObject(obj)
	err := w.Get(ctx, key, obj)
	if apierrors.IsNotFound(err) {
		// It may have lost the label by which the cache selects.
		err = w.live.Get(ctx, key, obj)
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", describe(obj), err)
	}
	if uid != "" && obj.GetUID() != uid {
		return fmt.Errorf("%s was recreated: %w", describe(obj), errChanged)
	}
	before, _ := obj.DeepCopyObject().(client.Object)
	mutate()
	if equality.Semantic.DeepEqual(before, obj) {
		return nil
	}
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	if err := w.Patch(ctx, obj, patch); err != nil {
		return fmt.Errorf("change %s: %w", describe(obj), err)
	}
	w.expect.Wrote(w.key(), obj)
	return nil
}

// update replaces the object, at the resource version that it carries.
func (w *writer) update(ctx context.Context, obj client.Object) error {
	if err := w.Update(ctx, obj); err != nil {
		return fmt.Errorf("update %s: %w", describe(obj), err)
	}
	w.expect.Wrote(w.key(), obj)
	return nil
}

// remove deletes exactly this object, and only if it is as it was seen.
func (w *writer) remove(ctx context.Context, obj client.Object, opts ...client.DeleteOption) error {
	uid, version := obj.GetUID(), obj.GetResourceVersion()
	pre := metav1.Preconditions{UID: &uid}
	if version != "" {
		pre.ResourceVersion = &version
	}
	err := w.Delete(ctx, obj, append(opts, client.Preconditions(pre))...)
	if err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("delete %s: %w", describe(obj), err)
	}
	w.expect.Deleted(w.key(), obj)
	return nil
}

// kept is an object that the cluster owns and keeps as desired.
type kept struct {
	desired client.Object
	// seen is an empty object of the same kind, to read into.
	seen client.Object
	// same reports whether the spec of seen is as desired, apart from defaults; mend makes it so.
	same   func() bool
	repair func()
	// blocksApply, if set, reports whether seen has fields of other owners that are invalid with the desired ones, so
	// that repair must remove them first.
	blocksApply func() bool
}

// apply keeps an object in its desired state. If the desired state has changed, it uses server-side apply. If another
// client has changed the object, it reverts that with a patch, because server-side apply would merge lists, such as the
// ports of a Service, with the other client's entries.
func (w *writer) apply(ctx context.Context, k kept) error {
	desired, seen := k.desired, k.seen
	hash, err := hashOf(desired)
	if err != nil {
		return err
	}
	desired.SetAnnotations(metadata.Merge(desired.GetAnnotations(),
		map[string]string{metadata.AnnotationDesired: hash}))
	key := client.ObjectKeyFromObject(desired)
	err = w.Get(ctx, key, seen)
	if apierrors.IsNotFound(err) {
		// The cache selects by label, so it does not contain a foreign object of this name.
		err = w.live.Get(ctx, key, seen)
		if err == nil && w.cached(seen) {
			return fmt.Errorf("%s is not in the cache yet: %w", describe(desired), errChanged)
		}
	}
	switch {
	case apierrors.IsNotFound(err):
		return w.recreate(ctx, desired)
	case err != nil:
		return fmt.Errorf("read %s: %w", describe(desired), err)
	case metav1.GetControllerOf(seen) == nil && seen.GetLabels()[metadata.LabelCluster] == w.cluster.Name:
		// A predecessor was deleted with --cascade=orphan and left it. Applying makes it this cluster's.
		if err := w.mayTakeOwnership(ctx, seen); err != nil {
			return err
		}
	case !metav1.IsControlledBy(seen, w.cluster):
		return belongsToOther(describe(desired))
	case seen.GetDeletionTimestamp() != nil:
		return awaitEnd(desired)
	case seen.GetAnnotations()[metadata.AnnotationDesired] == hash:
		return w.repair(ctx, k)
	case k.blocksApply != nil && k.blocksApply():
		if err := w.change(ctx, seen, seen.GetUID(), k.repair); err != nil {
			return err
		}
	}
	// Another operator may have raised a PDB that this one's cache does not show yet: that gives a conflict.
	desired.SetResourceVersion(seen.GetResourceVersion())
	return w.applyNow(ctx, desired)
}

// cached reports whether an up-to-date cache would hold the object. If it was missing there, the plan relied on an
// older view.
func (w *writer) cached(o client.Object) bool {
	return o.GetLabels()[metadata.LabelCluster] == w.cluster.Name && metav1.IsControlledBy(o, w.cluster)
}

// repair reverts external changes with a patch.
func (w *writer) repair(ctx context.Context, k kept) error {
	if k.same() && equality.Semantic.DeepDerivative(k.desired.GetLabels(), k.seen.GetLabels()) &&
		equality.Semantic.DeepDerivative(k.desired.GetAnnotations(), k.seen.GetAnnotations()) {
		return nil
	}
	version := k.seen.GetResourceVersion()
	err := w.change(ctx, k.seen, k.seen.GetUID(), func() {
		k.repair()
		k.seen.SetLabels(metadata.Merge(k.seen.GetLabels(), k.desired.GetLabels()))
		k.seen.SetAnnotations(metadata.Merge(k.seen.GetAnnotations(), k.desired.GetAnnotations()))
	})
	if err == nil && w.reverted != nil && k.seen.GetResourceVersion() != version {
		w.reverted(w.cluster, describe(k.desired)+" was changed by someone else, and the operator has reverted that")
	}
	return err
}

// recreate creates a missing object. A cluster that serves as specified had its client Service, peer Service and
// PodDisruptionBudget before, so someone has deleted it.
func (w *writer) recreate(ctx context.Context, desired client.Object) error {
	c := w.cluster
	ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
	existed := ready != nil && ready.Reason == v1alpha1.ReasonAsSpecified && ready.ObservedGeneration == c.Generation &&
		slices.Contains([]string{
			metadata.ClientServiceName(c.Name), metadata.PeerServiceName(c.Name), metadata.PDBName(c.Name),
		}, desired.GetName())
	err := w.applyNow(ctx, desired)
	if err == nil && existed && w.reverted != nil {
		w.reverted(c, describe(desired)+" was deleted by someone else, and the operator has recreated it")
	}
	return err
}

func (w *writer) applyNow(ctx context.Context, desired client.Object) error {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(desired)
	if err != nil {
		return fmt.Errorf("convert %s: %w", describe(desired), err)
	}
	u := &unstructured.Unstructured{Object: content}
	unstructured.RemoveNestedField(u.Object, "status")
	unstructured.RemoveNestedField(u.Object, "metadata", "creationTimestamp")
	err = w.Apply(ctx, client.ApplyConfigurationFromUnstructured(u), client.FieldOwner(fieldOwner), client.ForceOwnership)
	if err != nil {
		return fmt.Errorf("apply %s: %w", describe(desired), err)
	}
	desired.SetUID(u.GetUID())
	desired.SetResourceVersion(u.GetResourceVersion())
	w.expect.Wrote(w.key(), desired)
	return nil
}

func hashOf(obj client.Object) (string, error) {
	b, err := json.Marshal(obj)
	if err != nil {
		return "", fmt.Errorf("encode %s: %w", describe(obj), err)
	}
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:8]), nil
}

func describe(obj client.Object) string {
	return fmt.Sprintf("%s %s", kindOf(obj), obj.GetName())
}

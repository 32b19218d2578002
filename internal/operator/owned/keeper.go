// Package owned keeps the objects that the operator owns as the manifests ask. It compares with the live object,
// changes only the operator's own fields, and does not repeat a write that admission overrides.
package owned

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Keeper remembers what became of the writes for one owner. The zero value is ready for use, but not concurrently.
type Keeper struct {
	owner   string
	results map[string]result
	// overridden are the objects that have been found overridden since Begin, by the key.
	overridden map[string][]string
}

// result is how an object was left.
type result struct {
	// version identifies the live and the desired object that were compared last.
	version string
	// residue is what a write has not changed.
	residue difference
}

// Write stores wanted in place of live, and updates it with the API server's response.
type Write func(live, wanted client.Object) error

// Patch returns the patch for a Write. It fails if the object has changed since it was read.
func Patch(live client.Object) client.Patch {
	return client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{})
}

// Begin starts a reconcile of the owner. After an edit of its spec, everything is tried again.
func (k *Keeper) Begin(owner client.Object) {
	if now := fmt.Sprint(owner.GetUID(), " ", owner.GetGeneration()); now != k.owner {
		k.owner, k.results = now, nil
	}
	k.overridden = nil
}

// Keep makes the live object as desired, which must have been passed to Record. It reports whether that has reverted
// someone else's change.
func (k *Keeper) Keep(live, desired client.Object, write Write) (reverted bool, err error) {
	hash, _, _ := strings.Cut(desired.GetAnnotations()[metadata.AnnotationDesired], " ")
	version := func(o client.Object) string { return fmt.Sprint(o.GetUID(), " ", o.GetResourceVersion(), " ", hash) }
	if r := k.results[describe(live)]; r.version == version(live) {
		k.note(live, r.residue)
		return false, nil
	}
	now, err := k.Change(live, func(o client.Object) client.Object { return merge(o, desired) }, write)
	if err != nil {
		return false, err
	}
	k.remember(live, result{version(now), k.results[describe(live)].residue})
	return !edited(live, desired) && now.GetResourceVersion() != live.GetResourceVersion(), nil
}

// Change writes what want makes of the live object, if that is needed, and returns the object as it is now. The
// function want must not modify its argument.
func (k *Keeper) Change(
	live client.Object, want func(client.Object) client.Object, write Write,
) (client.Object, error) {
	wanted := want(live)
	if !k.Needs(live, wanted) {
		return live, nil
	}
	if err := write(live, wanted); err != nil {
		return nil, explain(live, err)
	}
	k.Wrote(wanted, want(wanted))
	return wanted, nil
}

// Needs reports whether the objects differ in another way than they did after the last write.
func (k *Keeper) Needs(live, wanted client.Object) bool {
	d := compare(live, wanted)
	switch {
	case len(d.keys) == 0:
		delete(k.results, describe(live))
		return false
	case d.hash == k.results[describe(live)].residue.hash:
		k.note(live, d)
		return false
	default:
		return true
	}
}

// Wrote records how the response to a write still differs from what is wanted.
func (k *Keeper) Wrote(response, wanted client.Object) {
	delete(k.results, describe(response))
	if d := compare(response, wanted); len(d.keys) > 0 {
		k.remember(response, result{residue: d})
		k.note(response, d)
	}
}

func (k *Keeper) remember(obj client.Object, r result) {
	if k.results == nil {
		k.results = map[string]result{}
	}
	k.results[describe(obj)] = r
}

func (k *Keeper) note(obj client.Object, residue difference) {
	for _, key := range residue.keys {
		if k.overridden == nil {
			k.overridden = map[string][]string{}
		}
		if !slices.Contains(k.overridden[key], describe(obj)) {
			k.overridden[key] = append(k.overridden[key], describe(obj))
		}
	}
}

// Overridden names the values that admission does not let the operator set; empty if there are none.
func (k *Keeper) Overridden() string {
	if len(k.overridden) == 0 {
		return ""
	}
	keys := slices.Sorted(maps.Keys(k.overridden))
	objects := slices.Compact(slices.Sorted(slices.Values(slices.Concat(slices.Collect(maps.Values(k.overridden))...))))
	return fmt.Sprintf("an admission policy or webhook overrides %s on %s, so the operator no longer sets that",
		state.Abbreviate(keys), state.Abbreviate(objects))
}

// immutable matches how the API server's validation words it (pkg/apis/core/validation).
var immutable = regexp.MustCompile(
	`(spec\.[\w.]+)\S*: Invalid value: .*?(?:field is immutable|may not change once set)`)

func explain(obj client.Object, err error) error {
	found := immutable.FindStringSubmatch(err.Error())
	if found == nil || !apierrors.IsInvalid(err) {
		return err
	}
	return &reasons.KnownError{Err: err, Problem: reasons.FieldImmutable.With(found[1] + " of " + describe(obj)).
		Do(reasons.RevertOrDeleteObject.With(obj.GetNamespace(), strings.ToLower(KindOf(obj)), obj.GetName()))}
}

// KindOf returns the object's kind, also if its type metadata is empty.
func KindOf(obj client.Object) string {
	if k := obj.GetObjectKind().GroupVersionKind().Kind; k != "" {
		return k
	}
	return reflect.TypeOf(obj).Elem().Name()
}

func describe(obj client.Object) string { return KindOf(obj) + " " + obj.GetName() }

package objects

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"
)

// Verdict is what happens to an object, as a heading of the preview.
type Verdict string

// The verdicts.
const (
	Create        Verdict = "Create"
	Exists        Verdict = "Keep, because they exist"
	Rebuilt       Verdict = "Leave to their controllers, which create new ones"
	WasDeleted    Verdict = "Skip, because they were already being deleted"
	Orphaned      Verdict = "Skip, because their owner, namespace or CustomResourceDefinition is gone"
	AddressReused Verdict = "Skip, because another Service has their address now"
)

// Verdicts are in the order of the preview.
var Verdicts = []Verdict{Create, Exists, Rebuilt, WasDeleted, Orphaned, AddressReused}

// Decision is the verdict on one object.
type Decision struct {
	Name    Name
	Verdict Verdict
	// Kind is the resource if the object cannot be read. Label is its name, with the namespace unless that is obvious.
	Kind, Label string
	Key, Value  []byte
}

// rebuilt are left to a controller if they have one. They record Pod IPs, which other Pods may have by now.
var rebuilt = []string{pods, "endpoints", "endpointslices"}

// Decide returns the verdicts, in the order in which the objects must be written.
func (v *Inventory) Decide() ([]Decision, error) {
	root, err := v.root()
	if err != nil {
		return nil, err
	}
	family, depths := v.family(root), map[*entry]int{root: -1}
	slices.SortStableFunc(family, func(a, b *entry) int { return cmp.Compare(v.depth(a, depths), v.depth(b, depths)) })
	for _, e := range family {
		if v.isBeingDeleted(e) {
			return nil, unfinished(e.name)
		}
		e.verdict = Create // until it is judged, so that owners in a cycle do not count as gone
	}
	var first, last []Decision
	for _, e := range family {
		e.verdict = v.judge(e, root)
		// Admission lets no one create objects in a namespace that does not exist. So if it comes last, controllers cannot
		// fill it with substitutes between two transactions. Only what it owns must follow it.
		if root.name.Resource == namespaces && v.descendsFrom(e, root, depths) {
			last = append(last, v.decision(e))
		} else {
			first = append(first, v.decision(e))
		}
	}
	return append(first, last...), nil
}

func (v *Inventory) decision(e *entry) Decision {
	d := Decision{
		Name: e.name, Verdict: e.verdict, Kind: cmp.Or(e.past.kind, e.name.Resource), Label: e.name.path(),
		Key: e.key, Value: e.value,
	}
	if v.namespace() != "" {
		d.Label = e.name.Name
	}
	return d
}

// usualDepth stands in for the owners of an object that cannot be read. Custom resources come before all of these.
var usualDepth = map[string]int{"replicasets": 2, "jobs": 2, "controllerrevisions": 2, pods: 9, "secrets": 9}

// depth exceeds every owner's depth, because the garbage collector deletes an object whose owner is missing.
// Likewise, a token's Secret is deleted without its ServiceAccount.
func (v *Inventory) depth(e *entry, known map[*entry]int) int {
	if depth, found := known[e]; found {
		return depth
	}
	known[e] = 0 // ends a cycle
	if e.name.Resource == "secrets" || !e.past.isReadable() && v.definitionOf(e) == nil {
		known[e] = max(1, usualDepth[e.name.Resource])
	}
	for _, uid := range e.past.owners {
		above := 2 // an owner that cannot be read
		if owner := v.byUID[uid]; owner != nil {
			above = v.depth(owner, known)
		}
		known[e] = max(known[e], above+1)
	}
	return known[e]
}

func (v *Inventory) descendsFrom(e, root *entry, depths map[*entry]int) bool {
	return e == root || slices.ContainsFunc(e.past.owners, func(uid types.UID) bool {
		owner := v.byUID[uid]
		return owner != nil && depths[owner] < depths[e] && v.descendsFrom(owner, root, depths)
	})
}

// isBeingDeleted reports whether an old object is still terminating, or waits for the garbage collector.
func (v *Inventory) isBeingDeleted(e *entry) bool {
	return e.survives() && !e.past.terminating &&
		(e.present.terminating || v.lacksOwners(e.present, (*entry).survives))
}

func (e *entry) survives() bool { return e.present != nil && e.present.uid == e.past.uid }

// lacksOwners reports whether an object has owners, and all of them are known not to exist.
func (v *Inventory) lacksOwners(o *object, exists func(*entry) bool) bool {
	return len(o.owners) > 0 && !slices.ContainsFunc(o.owners, func(uid types.UID) bool {
		return v.byUID[uid] == nil || exists(v.byUID[uid])
	})
}

func (v *Inventory) judge(e, root *entry) Verdict {
	staysGone := func(other *entry) bool { return other != nil && other.present == nil && other.verdict != Create }
	switch {
	case e.present != nil:
		return Exists
	case e.past.terminating:
		return WasDeleted
	case e != root && e.past.controlled && slices.Contains(rebuilt, e.name.Resource):
		return Rebuilt
	case staysGone(v.definitionOf(e)), staysGone(v.entries[Name{Resource: namespaces, Name: e.name.Namespace}]),
		v.lacksOwners(e.past, func(owner *entry) bool { return owner.verdict == Create || owner.survives() }):
		return Orphaned
	case len(v.reusedAddresses(e)) > 0: // Kubernetes would let both keep it
		return AddressReused
	default:
		return Create
	}
}

func (v *Inventory) reusedAddresses(e *entry) (all []string) {
	for _, address := range e.past.addresses {
		if other, reused := v.addresses[address]; reused {
			all = append(all, fmt.Sprintf("%s now belongs to Service %s", address, other.path()))
		}
	}
	return all
}

package objects

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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
	// Pause is how long Kubernetes gets to see the objects before it.
	Pause time.Duration
	// Replaceable means that its controller may create an equivalent first, or prune it.
	Replaceable bool
}

// rebuilt are left to a controller if they have one. They record Pod IPs, which other Pods may have by now.
var rebuilt = []string{pods, "endpoints", "endpointslices"}

// replaceable are copies of their controller's template.
var replaceable = []string{"replicasets", "controllerrevisions", "jobs"}

// Decide returns the verdicts, in the order in which the objects must be written.
func (v *Inventory) Decide() ([]Decision, error) {
	for i, wanted := range v.wanted {
		e, err := v.root(wanted)
		if err != nil {
			return nil, err
		}
		e.root, v.wanted[i] = true, e.name
	}
	family, depths := v.family(), map[*entry]int{}
	if i := slices.IndexFunc(family, v.isBeingDeleted); i >= 0 {
		return nil, unfinished(family[i].name)
	}
	slices.SortStableFunc(family, func(a, b *entry) int { return cmp.Compare(v.depth(a, depths), v.depth(b, depths)) })
	for _, e := range family {
		e.verdict = Create // until it is judged, so that owners in a cycle do not count as gone
	}
	for _, e := range family {
		e.verdict = v.judge(e)
		if e.root && e.verdict == Orphaned && len(v.wanted) == 1 {
			return nil, v.orphanError(e)
		}
	}
	decisions := v.inWriteOrder(family, depths)
	v.addPauses(decisions)
	return decisions, nil
}

func (v *Inventory) orphanError(e *entry) error {
	if !v.lacksOwners(e.past) {
		return fmt.Errorf("the type of %s is gone too. Bring it back first, with --object %s", e.name, e.name.definition())
	}
	owner := e.past.owners[0]
	return fmt.Errorf("the owner of %s is gone or was replaced, so Kubernetes would delete it again. Bring back its "+
		"owner instead: %s %s", e.name, owner.Kind, owner.Name)
}

func (v *Inventory) inWriteOrder(family []*entry, depths map[*entry]int) []Decision {
	var first, last []Decision
	for _, e := range family {
		// Admission lets no one create objects in a namespace that does not exist. So if it comes last, controllers cannot
		// fill it with substitutes between two transactions. Only what it owns must follow it.
		if v.descendsFromNamespace(e, depths) {
			last = append(last, v.decision(e))
		} else {
			first = append(first, v.decision(e))
		}
	}
	return append(first, last...)
}

func (v *Inventory) decision(e *entry) Decision {
	d := Decision{
		Name: e.name, Verdict: e.verdict, Kind: cmp.Or(e.past.kind, e.name.Resource), Label: e.name.path(),
		Key: e.key, Value: e.value,
		Replaceable: !e.root && slices.Contains(replaceable, e.name.Resource) && e.past.controlled,
	}
	if v.namespace != "" {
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
	if e.name.IsContainer() {
		known[e] = -1
	} else if e.name.Resource == "secrets" || (!e.past.isReadable() && v.definitionOf(e) == nil) {
		known[e] = max(1, usualDepth[e.name.Resource])
	}
	for _, ref := range e.past.owners {
		above := 2 // an owner that cannot be read
		if owner := v.byUID[ref.UID]; owner != nil {
			above = v.depth(owner, known)
		}
		known[e] = max(known[e], above+1)
	}
	return known[e]
}

func (v *Inventory) descendsFromNamespace(e *entry, depths map[*entry]int) bool {
	return e.name.Resource == namespaces || slices.ContainsFunc(e.past.owners, func(ref metav1.OwnerReference) bool {
		owner := v.byUID[ref.UID]
		return owner != nil && depths[owner] < depths[e] && v.descendsFromNamespace(owner, depths)
	})
}

// isBeingDeleted reports whether an old object is still terminating, or waits for the garbage collector.
func (v *Inventory) isBeingDeleted(e *entry) bool {
	return e.survives() && !e.past.terminating && (e.present.terminating || v.lacksOwners(e.present))
}

func (e *entry) survives() bool { return e.present != nil && e.present.uid == e.past.uid }

func (v *Inventory) judge(e *entry) Verdict {
	staysGone := func(other *entry) bool { return other != nil && other.present == nil && other.verdict != Create }
	switch {
	case e.present != nil:
		return Exists
	case e.past.terminating:
		return WasDeleted
	case !e.root && e.past.controlled && slices.Contains(rebuilt, e.name.Resource):
		return Rebuilt
	case staysGone(v.definitionOf(e)), staysGone(v.entries[Name{Resource: namespaces, Name: e.name.Namespace}]),
		v.lacksOwners(e.past):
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

package objects

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/archive/query"
)

// Inventory has the objects that matter for bringing some back, as they were and as they are.
type Inventory struct {
	prefix string
	wanted []Name
	// namespace is where the objects are. It is empty if they, or their dependents, can be in several.
	namespace string
	entries   map[Name]*entry
	// byUID has the entries by their UID in the past, and addresses has the Services by their present addresses.
	byUID     map[types.UID]*entry
	addresses map[string]Name
	// existing has the present UIDs, and unreadable has the names of the objects whose UIDs are unknown.
	existing   map[types.UID]bool
	unreadable map[string]bool
	// hiddenServices is the number of present Services that cannot be read.
	hiddenServices int
}

// entry is a key. Its past or its present is nil if it does not exist then.
type entry struct {
	name          Name
	past, present *object
	// value is the former value. It is kept only if the key is gone.
	key, value []byte
	unchanged  bool
	// root means that the user has named it.
	root    bool
	verdict Verdict
}

// NewInventory returns an empty inventory for the keys below a kube-apiserver's prefix.
func NewInventory(prefix string, wanted ...Name) *Inventory {
	v := &Inventory{
		prefix: prefix, wanted: slices.Clone(wanted), existing: map[types.UID]bool{}, unreadable: map[string]bool{},
		entries: map[Name]*entry{}, byUID: map[types.UID]*entry{}, addresses: map[string]Name{},
	}
	if !slices.ContainsFunc(wanted, func(n Name) bool { return n.home() != wanted[0].home() }) {
		v.namespace = wanted[0].home().Name
	}
	return v
}

// Wanted returns the names of the wanted objects. After Decide, they are spelled as in the keys.
func (v *Inventory) Wanted() []Name { return v.wanted }

// Add takes both states of a key, of which one can be nil. It ignores keys with a lease, which are Events.
func (v *Inventory) Add(past, present *query.Key) {
	k := cmp.Or(past, present)
	name, valid := nameOf(v.prefix, k.Key)
	elsewhere := name.Namespace != "" && v.namespace != "" && name.Namespace != v.namespace
	if !valid || k.Lease != 0 || (elsewhere && name.Resource != services) {
		return
	}
	e := &entry{name: name, key: k.Key}
	v.entries[name] = e
	if past != nil {
		e.past = decode(name, past.Value)
		if e.past.isReadable() {
			v.byUID[e.past.uid] = e
		} else {
			v.unreadable[name.Name] = true
		}
	}
	if present == nil {
		e.value = k.Value
		return
	}
	e.present, e.unchanged = decode(name, present.Value), past != nil && bytes.Equal(past.Value, present.Value)
	v.existing[e.present.uid] = true
	if !e.present.isReadable() {
		v.unreadable[name.Name] = true
	}
	for _, address := range e.present.addresses {
		v.addresses[address] = name
	}
	if name.Resource == services && !e.present.isReadable() {
		v.hiddenServices++
	}
}

// now returns the present state of an object, or nil.
func (v *Inventory) now(name Name) *object {
	if e := v.entries[name]; e != nil {
		return e.present
	}
	return nil
}

// root returns a wanted object, if it can come back.
func (v *Inventory) root(wanted Name) (*entry, error) {
	name, err := wanted.choose(maps.Keys(v.entries))
	home := Name{Resource: namespaces, Name: name.Namespace}
	switch e := v.entries[name]; {
	case err != nil:
		return nil, err
	case e == nil || e.past == nil:
		return nil, fmt.Errorf("%s did not exist in that state", wanted)
	case e.present != nil && e.present.terminating:
		return nil, unfinished(name)
	case e.present != nil && !e.present.isReadable() && !e.unchanged:
		return nil, fmt.Errorf("%s exists and is encrypted, so it is unknown whether it is still being deleted", name)
	case e.past.terminating:
		return nil, fmt.Errorf("%s was already being deleted in that state. Search further back with --since, or name an "+
			"earlier state with --revision or --time", name)
	case home.Name != "" && v.now(home) == nil && !slices.Contains(v.wanted, home):
		return nil, fmt.Errorf("the namespace is gone too. Bring it back first, with --object %s", home)
	case v.now(home) != nil && v.now(home).terminating:
		return nil, unfinished(home)
	default:
		return e, nil
	}
}

// family returns the roots and what Kubernetes deletes with them: their contents, instances and dependents.
func (v *Inventory) family() (all []*entry) {
	seen, dependents := map[*entry]bool{}, map[types.UID][]*entry{}
	include := func(e *entry) {
		if !seen[e] {
			all, seen[e] = append(all, e), true
		}
	}
	for _, e := range v.entries {
		if e.past == nil {
			continue
		}
		for _, owner := range e.past.owners {
			dependents[owner.UID] = append(dependents[owner.UID], e)
		}
		if e.root || v.entries[e.name.home()].isRoot() || v.definitionOf(e).isRoot() {
			include(e)
		}
	}
	for i := 0; i < len(all); i++ {
		for _, e := range dependents[all[i].past.uid] {
			include(e)
		}
	}
	slices.SortFunc(all, func(a, b *entry) int { return bytes.Compare(a.key, b.key) })
	return all
}

func (v *Inventory) definitionOf(e *entry) *entry { return v.entries[e.name.definition()] }

func (e *entry) isRoot() bool { return e != nil && e.root }

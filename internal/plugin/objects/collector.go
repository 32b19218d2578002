package objects

import (
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Kubernetes' garbage collector remembers deleted owners by UID until it restarts, and trusts that over the API server
// (garbagecollector.go, absentOwnerCache). So it deletes a restored dependent whenever it examines one. It examines an
// object if it sees one of that object's dependents first, because each kind has its own watch (graph_builder.go,
// addDependentToOwners), and if one of the object's owners is deleted.

const collectorWarning = "Kubernetes' garbage collector remembers the deleted owners, and may delete their " +
	"dependents again. To rule that out, restart kube-controller-manager first."

const (
	// ownerPause lets the garbage collector see owners before their dependents.
	ownerPause = 2 * time.Second
	// definitionPause lets it start to watch a new type, for which it looks every 30 s (GarbageCollector.Sync).
	definitionPause = 35 * time.Second
)

// addPauses marks where the garbage collector needs time to see what was written. There are as few as possible,
// because a controller can use a pause to create its own dependents.
func (v *Inventory) addPauses(decisions []Decision) {
	newTypes := slices.ContainsFunc(decisions, func(d Decision) bool {
		definition := v.entries[d.Name.definition()]
		return d.Verdict == Create && definition != nil && definition.verdict == Create
	})
	// unseen are written since the last pause. exposed means that one of them has an owner, and may be one too.
	unseen, exposed := map[*entry]bool{}, false
	for i, d := range decisions {
		e := v.entries[d.Name]
		if d.Verdict != Create {
			continue
		}
		exposesOwner := slices.ContainsFunc(e.past.owners, func(ref metav1.OwnerReference) bool {
			owner := v.byUID[ref.UID]
			return unseen[owner] && len(owner.past.owners) > 0
		})
		if exposesOwner || (exposed && !e.past.isReadable()) {
			decisions[i].Pause, unseen, exposed = ownerPause, map[*entry]bool{}, false
		}
		if newTypes && !d.Name.IsDefinition() { // the definitions come first
			decisions[i].Pause, newTypes = definitionPause, false
		}
		unseen[e], exposed = true, exposed || (len(e.past.owners) > 0 && !d.Replaceable)
	}
}

// risksCollection reports whether creating an object can make the garbage collector examine a dependent.
func (v *Inventory) risksCollection(d Decision) bool {
	return d.Pause > 0 || (d.Verdict == Create && len(v.entries[d.Name].past.owners) > 1)
}

// lacksOwners reports whether an object has owners, and none of them exists or is about to be created.
func (v *Inventory) lacksOwners(o *object) bool {
	return len(o.owners) > 0 && !slices.ContainsFunc(o.owners, func(ref metav1.OwnerReference) bool {
		if owner := v.byUID[ref.UID]; owner != nil {
			return owner.survives() || owner.verdict == Create
		}
		return v.existing[ref.UID] || v.unreadable[ref.Name] || v.isStoredElsewhere(ref.APIVersion)
	})
}

// isStoredElsewhere reports whether an aggregated API server has a version's objects.
func (v *Inventory) isStoredElsewhere(apiVersion string) bool {
	group, version, _ := strings.Cut(apiVersion, "/")
	service := v.now(Name{Resource: apiServices, Name: version + "." + group})
	return service != nil && !service.local
}

// Stays reports whether the present value of a key shows no deletion in progress.
func (d Decision) Stays(value []byte) bool { return !decode(d.Name, value).terminating }

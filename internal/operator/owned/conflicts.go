package owned

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// maxWrites is how often the operator gives a field the same value before it leaves the field to another owner.
	maxWrites = 3
	// forgetAfter keeps occasional changes by hand from adding up to a conflict.
	forgetAfter = 24 * time.Hour
	// exclusivePause is how long an exclusive field is left to another owner. These decide whom clients reach,
	// so they must not stay wrong after the other owner has stopped.
	exclusivePause = 5 * time.Minute
)

type fieldID struct {
	uid          types.UID
	object, path string
}

// writes counts how often in a row the operator has changed a field to one value.
type writes struct {
	valueHash string
	count     int
	// last is the time of the last write, and contested when the field last had another value.
	last, contested time.Time
}

// concede returns the wanted object with the live values of the fields that someone else keeps changing.
// Invariant: what protects the quorum from evictions, or the members from other Pods, is never conceded.
func (k *Keeper) concede(live, wanted client.Object) client.Object {
	protects := KindOf(live) == "PodDisruptionBudget" || KindOf(live) == "NetworkPolicy"
	conceded := false
	content := resolve("", treeOf(live), treeOf(wanted), func(path string, has, wants any) any {
		id := fieldID{live.GetUID(), describe(live), path}
		w := k.writes[id]
		if w.count < maxWrites || w.valueHash != hashOf(wants) ||
			(isExclusive(live, path) && (protects || k.now.Sub(w.last) >= exclusivePause)) {
			return wants
		}
		w.contested, conceded = k.now, true
		k.writes[id] = w
		k.conceded.add(live, path)
		return has
	})
	if !conceded {
		return wanted
	}
	return objectOf(content, live)
}

// countWrites counts the fields that a request has changed. Those that defaults or admission have put back are no
// conflict with another owner.
func (k *Keeper) countWrites(live, request, response client.Object) {
	if k.writes == nil {
		k.writes = map[fieldID]writes{}
	}
	changed := changes(live, response)
	for path, valueHash := range changes(live, request) {
		id := fieldID{live.GetUID(), describe(live), path}
		if k.writes[id].valueHash != valueHash {
			delete(k.writes, id)
		}
		if changed[path] != "" {
			k.writes[id] = writes{valueHash, k.writes[id].count + 1, k.now, k.now}
		}
	}
}

// changes returns the hashes of the new values, by their paths.
func changes(before, after client.Object) map[string]string {
	hashes := map[string]string{}
	resolve("", treeOf(before), treeOf(after), func(path string, _, value any) any {
		hashes[path] = hashOf(value)
		return value
	})
	return hashes
}

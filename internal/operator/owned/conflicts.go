package owned

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// maxWrites is how often the operator gives a field the same value before it leaves the field to another owner.
	maxWrites = 3
	// forgetAfter keeps occasional changes by hand from adding up to a conflict.
	forgetAfter = 24 * time.Hour
	// firstPause is how long a field is left to another owner, which may have stopped by then. Each retry doubles the
	// pause, up to longestPause.
	firstPause   = 5 * time.Minute
	longestPause = 24 * time.Hour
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
func (r *Reconciler) concede(live, wanted client.Object) client.Object {
	conceded := false
	content := resolve("", treeOf(live), treeOf(wanted), func(path string, has, wants any) any {
		id := fieldID{live.GetUID(), describe(live), path}
		w := r.writes[id]
		if releasesAddress(live, path, wants) && slices.Contains(r.exposedBefore, describe(live)) {
			r.exposed.add(live, path)
			conceded = true
			return has
		}
		switch {
		case w.count < maxWrites, w.valueHash != hashOf(wants):
			return wants
		case restartsPod(live, path): // Invariant: no retry restarts the archiver, whose Pod holds unsent writes.
			r.concededUntilEdit.add(live, path)
		case releasesAddress(live, path, wants): // Invariant: no retry deletes an address that clients may use.
			r.exposed.add(live, path)
		case r.now.Sub(w.last) >= choosePause(live, path, w.count-maxWrites):
			return wants
		default:
			r.conceded.add(live, path)
		}
		w.contested, conceded = r.now, true
		r.writes[id] = w
		return has
	})
	if !conceded {
		return wanted
	}
	return objectOf(content, live)
}

// choosePause returns how long a contested field is left alone after so many retries.
// Invariant: what protects the quorum from evictions, or the members from other Pods, is never conceded.
func choosePause(live client.Object, path string, retries int) time.Duration {
	switch protects := KindOf(live) == "PodDisruptionBudget" || KindOf(live) == "NetworkPolicy"; {
	case isExclusive(live, path) && protects:
		return 0
	case isExclusive(live, path): // it decides whom clients reach, so it must not stay wrong for long
		return firstPause
	}
	pause := firstPause
	for range retries {
		pause = min(2*pause, longestPause)
	}
	return pause
}

// countWrites counts the fields that a request has changed. Those that defaults or admission have put back are no
// conflict with another owner.
func (r *Reconciler) countWrites(live, request, response client.Object) {
	if r.writes == nil {
		r.writes = map[fieldID]writes{}
	}
	changed := changes(live, response)
	for path, valueHash := range changes(live, request) {
		id := fieldID{live.GetUID(), describe(live), path}
		if r.writes[id].valueHash != valueHash {
			delete(r.writes, id)
		}
		if changed[path] != "" {
			r.writes[id] = writes{valueHash, r.writes[id].count + 1, r.now, r.now}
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

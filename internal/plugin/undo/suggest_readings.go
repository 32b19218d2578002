package undo

import (
	"bytes"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/query"
)

// A run has only deletions, or only overwrites. A rename, an import or a sync also makes the writes around it.

const (
	// loggedChanges is how many of the last changes are kept, at least.
	loggedChanges = 50_000
	// scriptPause is the longest time between two writes of one script.
	scriptPause = 15 * time.Second
	// directoryBytes is how much of a key is compared to tell directories apart.
	directoryBytes = 64
)

// logged is what is kept of a change.
type logged struct {
	tally
	revision int64
	at       time.Time
	// keys are the first few, and directory is that of the first.
	keys      []keyID
	directory string
}

func (s *suspects) record(c query.Change) {
	if len(s.log) == 2*loggedChanges {
		s.log, s.truncated = slices.Delete(s.log, 0, loggedChanges), true
	}
	l := logged{
		tally: tally{c.Deleted, c.Updated, c.Created}, revision: c.Revision, at: c.Time,
		directory: directoryOf(c.Events[0].Key),
	}
	for _, e := range c.Events {
		l.keys = append(l.keys, idOf(e.Key))
	}
	s.log = append(s.log, l)
}

func directoryOf(key []byte) string {
	return string(key[:bytes.LastIndexByte(key[:min(len(key), directoryBytes)], '/')+1])
}

func (c logged) onlyCreates() bool { return c.deleted+c.updated == 0 }

func (c logged) touches(keys map[keyID]bool) bool {
	return slices.ContainsFunc(c.keys, func(id keyID) bool { return keys[id] })
}

func (c logged) isNear(other logged) bool {
	if c.at.IsZero() || other.at.IsZero() {
		return max(c.revision-other.revision, other.revision-c.revision) <= runRevisions
	}
	return c.at.Sub(other.at).Abs() <= scriptPause
}

// surroundings collects the changes that may belong to a run, as positions in the log.
type surroundings struct {
	log       []logged
	core, all []int
	directory string
	// routine are the application's keys. put and deleted are those of the collected changes.
	routine, put, deleted map[keyID]bool
	// wiped means that the run has deleted more keys of its directory than the log names.
	wiped bool
}

// readings returns up to three sets of changes, the most likely first: the run, the run with the writes that look
// related, and the run with all that may be. It returns none if the log does not reach back far enough.
func (s *suspects) readings(r *run) [][]int {
	a := surroundings{log: s.log, directory: directoryOf(r.directory), put: map[keyID]bool{}, deleted: map[keyID]bool{}}
	for i, c := range s.log {
		if r.revisions.contains(c.revision) && (!r.deletes || c.deleted > 0) {
			a.core, a.wiped = append(a.core, i), a.wiped || c.deleted > len(c.keys)
			a.include(i)
		}
	}
	if len(a.core) < r.changes {
		return nil
	}
	a.findRoutine(s.deletions >= routineRuns)
	a.extendForward()
	a.extendBackward()
	slices.Sort(a.all)
	if s.truncated && a.all[0] < runChanges {
		return nil
	}
	related := a.related()
	if a.size(a.all[a.leadingCreations():]) < standsOut { // a slip of the hand, after the keys were set up
		a.all = a.all[a.leadingCreations():]
	}
	readings := slices.CompactFunc([][]int{a.core, related, a.all}, slices.Equal)
	// A few puts around many deletions are more likely the application's. Around overwrites, they complete an import.
	if more := a.size(related) - a.size(a.core); more >= standsOut && (!r.deletes || 2*more >= a.size(a.core)) {
		readings[0], readings[1] = readings[1], readings[0]
	}
	return readings
}

func (a *surroundings) size(reading []int) (keys int) {
	for _, i := range reading {
		keys += a.log[i].deleted + a.log[i].puts()
	}
	return keys
}

func (a *surroundings) isCore(i int) bool {
	_, found := slices.BinarySearch(a.core, i)
	return found
}

func (a *surroundings) include(i int) {
	a.all = append(a.all, i)
	written := a.put
	if a.log[i].puts() == 0 {
		written = a.deleted
	}
	for _, id := range a.log[i].keys {
		written[id] = true
	}
}

// findRoutine finds the keys that are put again and again since the run began, and the items of a queue.
func (a *surroundings) findRoutine(hasQueue bool) {
	a.routine = map[keyID]bool{}
	lastPut := map[keyID]int{}
	for i, c := range a.log {
		if len(c.keys) > standsOut || a.isCore(i) {
			continue
		}
		for _, id := range c.keys {
			before, found := lastPut[id]
			consumed := hasQueue && c.puts() == 0 && a.log[before].onlyCreates() && i-before <= runChanges
			if found && (before > a.core[0] || consumed) {
				a.routine[id] = true
			}
			if c.puts() > 0 {
				lastPut[id] = i
			}
		}
	}
}

func (a *surroundings) extendForward() {
	last := a.core[len(a.core)-1]
	for i := a.core[0]; i < len(a.log) && (i < last || (i-last <= runChanges && a.log[i].isNear(a.log[last]))); i++ {
		if !a.isCore(i) && !a.log[i].touches(a.routine) {
			a.include(i)
			last = max(last, i)
		}
	}
}

// extendBackward stops at the writes that set up what the accident has damaged.
func (a *surroundings) extendBackward() {
	first, overwritten := a.core[0], 0
	for i := first - 1; i >= 0 && first-i <= runChanges && a.log[i].isNear(a.log[first]) && overwritten < standsOut; i-- {
		switch c := a.log[i]; {
		case c.touches(a.routine):
		case c.onlyCreates() && (c.touches(a.put) || a.isDeleted(c)):
			return
		case c.puts() > 0 && c.touches(a.put):
			overwritten++
		default:
			a.include(i)
			first, overwritten = i, 0
		}
	}
}

func (a *surroundings) isInside(c logged) bool { return strings.HasPrefix(c.directory, a.directory) }

func (a *surroundings) isDeleted(c logged) bool {
	return c.touches(a.deleted) || (a.wiped && a.isInside(c))
}

// leadingCreations counts the changes before the first that damages a key.
func (a *surroundings) leadingCreations() int {
	return slices.IndexFunc(a.all, func(i int) bool { return !a.log[i].onlyCreates() })
}

// related returns the run, the other halves of its renames, and the changes in its directory. It leaves out what looks
// like an earlier state: the leading creations, and the updates of keys that it then deletes.
func (a *surroundings) related() (reading []int) {
	renames, leading := a.renames(), a.leadingCreations()
	for n, i := range a.all {
		c := a.log[i]
		earlier := n < leading || (i < a.core[0] && c.puts() > 0 && a.isDeleted(c))
		if a.isCore(i) || renames[i] || (a.isInside(c) && !earlier) {
			reading = append(reading, i)
		}
	}
	return reading
}

// renames returns the creations that take turns with the changes of the run, if each has one.
func (a *surroundings) renames() map[int]bool {
	for _, side := range []int{1, -1} {
		halves, directories := map[int]bool{}, map[string]bool{}
		for n, i := range a.all {
			if n -= side; a.log[i].onlyCreates() && n >= 0 && n < len(a.all) && a.isCore(a.all[n]) {
				halves[i], directories[a.log[i].directory] = true, true
			}
		}
		if len(halves) == len(a.core) && len(halves) >= standsOut && (len(directories) == 1 || side < 0) {
			return halves
		}
	}
	return nil
}

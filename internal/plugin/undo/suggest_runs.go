package undo

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"k8s.io/utils/lru"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/plugin/objects"
)

const (
	// A run ends after a pause, or after this many other changes of the prefix or revisions of the cluster.
	runPause, runChanges, runRevisions = time.Minute, 20, 1000
	// standsOut is how many times larger than any other a deletion must be.
	standsOut = 3
	// routineRuns is the number of runs from which their kind of change counts as the application's routine.
	routineRuns = 4
	// untimedOverwrites is how many overwrites in a row count as one accident, even if their times are unknown.
	untimedOverwrites = 5
	rememberedKeys    = 50_000
)

// run is a series of deletions, or of overwrites, that look like the work of one command or script.
type run struct {
	deletes       bool
	revisions     Revisions
	keys, changes int
	// directory is what its keys have in common, up to a slash.
	directory []byte
	// position and at are those of its last change, which had several keys if bulk is set.
	position int
	at       time.Time
	bulk     bool
	// widestGap is the largest number of other changes between two of its own.
	widestGap int
	// created is the last revision that created one of its keys.
	created int64
}

// lastWrite is what is remembered of a key.
type lastWrite struct {
	created, written int64
	leased           bool
}

// suspects groups the changes of a history into runs.
type suspects struct {
	kubernetes objects.Deletions
	writes     *lru.Cache
	// position counts the changes, except for those of keys with a lease.
	position int
	// open are the runs of deletions that may continue, and largest are the two with the most keys.
	open, largest []*run
	// last has the last deletion or overwrite, unless the application has moved on.
	// lastDeletion has the last deletion.
	last, lastDeletion      *run
	deletions, overwritings int
	// log has the changes that position counts, without the oldest if it is truncated.
	log       []logged
	truncated bool
}

func (s *suspects) add(c query.Change) {
	s.kubernetes.Add(c)
	if s.kubernetes.Prefix != "" {
		return
	}
	before := s.remember(c)
	if before.leased { // a released lock or an expired lease is no accident
		return
	}
	s.position++
	s.record(c)
	switch {
	case c.Deleted > 0:
		s.last = s.addDeletion(c, before)
	case c.Updated == 0:
		if s.last != nil && (s.last.deletes || !s.last.isRecent(c)) { // an import overwrites some keys, and creates others
			s.last = nil
		}
	case s.last != nil && !s.last.deletes && s.last.isRecent(c) && before.written < s.last.revisions.first():
		s.last.add(c, s.position, s.last.position == s.position-1)
	default:
		s.overwritings++
		s.last = &run{}
		s.last.add(c, s.position, false)
	}
}

// remember returns the newest earlier writes to the keys of a change, and whether all of the keys have a lease.
func (s *suspects) remember(c query.Change) lastWrite {
	if s.writes == nil {
		s.writes = lru.New(rememberedKeys)
	}
	all := lastWrite{leased: true}
	for _, e := range c.Events {
		known, _ := s.writes.Get(idOf(e.Key))
		w, _ := known.(lastWrite)
		all.created, all.written = max(all.created, w.created), max(all.written, w.written)
		w.written = c.Revision
		if e.Action != query.Deleted {
			w.leased = e.Lease != 0
		}
		if e.Action == query.Created {
			w.created = c.Revision
		}
		all.leased = all.leased && w.leased
		s.writes.Add(idOf(e.Key), w)
	}
	return all
}

func (s *suspects) addDeletion(c query.Change, before lastWrite) *run {
	s.open = slices.DeleteFunc(s.open, func(r *run) bool { return s.position-r.position > runChanges || !r.isRecent(c) })
	// Deleting what was created during the run is how a queue works.
	i := slices.IndexFunc(s.open, func(r *run) bool {
		return before.created < r.revisions.first() && r.continuesWith(c, s.position)
	})
	if i < 0 {
		i, s.open = len(s.open), append(s.open, &run{deletes: true})
		s.deletions++
	}
	r := s.open[i]
	r.add(c, s.position, r == s.lastDeletion)
	r.created = max(r.created, before.created)
	if r.changes == 2 {
		r = s.resume(r)
	}
	s.lastDeletion = r
	if !slices.Contains(s.largest, r) {
		s.largest = append(s.largest, r)
	}
	slices.SortStableFunc(s.largest, func(a, b *run) int { return b.keys - a.keys })
	s.largest = s.largest[:min(len(s.largest), 2)]
	return r
}

// resume joins a new run to an earlier one in the same directory: it is one loop, which a burst of writes interrupted.
func (s *suspects) resume(r *run) *run {
	i := slices.IndexFunc(s.open, func(earlier *run) bool {
		return earlier != r && earlier.bulk == r.bulk && bytes.HasPrefix(r.directory, earlier.directory) &&
			r.created < earlier.revisions.first()
	})
	if i < 0 {
		return r
	}
	earlier, isNew := s.open[i], func(other *run) bool { return other == r }
	earlier.revisions = append(earlier.revisions, r.revisions...).merged()
	earlier.keys, earlier.changes = earlier.keys+r.keys, earlier.changes+r.changes
	earlier.position, earlier.at, earlier.widestGap = r.position, r.at, max(earlier.widestGap, r.widestGap)
	s.open, s.largest = slices.DeleteFunc(s.open, isNew), slices.DeleteFunc(s.largest, isNew)
	s.deletions--
	return earlier
}

func (r *run) isRecent(c query.Change) bool {
	if r.at.IsZero() || c.Time.IsZero() {
		return c.Revision-r.revisions.last() <= runRevisions
	}
	return c.Time.Sub(r.at) <= runPause
}

// continuesWith reports whether a deletion belongs to the run. After other writes, it must keep the run's pace.
func (r *run) continuesWith(c query.Change, position int) bool {
	gap := position - r.position - 1
	alike, nearby := r.bulk == (c.Deleted > 1), bytes.HasPrefix(c.Events[0].Key, r.directory)
	if gap == 0 {
		return alike || nearby
	}
	return alike && nearby && (r.changes < standsOut || gap <= standsOut*r.widestGap+2)
}

// add includes a change. With extend, the revisions since the previous one are included too.
func (r *run) add(c query.Change, position int, extend bool) {
	r.changes++
	if r.changes == 1 {
		r.directory = c.Events[0].Key
	} else {
		r.widestGap = max(r.widestGap, position-r.position-1)
	}
	for _, e := range c.Events {
		for len(r.directory) > 0 && (r.directory[len(r.directory)-1] != '/' || !bytes.HasPrefix(e.Key, r.directory)) {
			r.directory = r.directory[:len(r.directory)-1]
		}
	}
	if !extend {
		r.revisions = append(r.revisions, query.Span{First: c.Revision})
	}
	r.revisions[len(r.revisions)-1].Last = c.Revision
	r.keys += cmp.Or(c.Deleted, c.Updated)
	r.position, r.at, r.bulk = position, c.Time, c.Deleted > 1
}

// accident returns a deletion that is much larger than all others, or else the last run if such changes are rare.
func (s *suspects) accident() *run {
	usual := 1
	if len(s.largest) > 1 {
		usual = s.largest[1].keys
	}
	switch r := s.last; {
	case len(s.largest) > 0 && s.largest[0].keys >= standsOut*usual:
		return s.largest[0]
	case r == nil, r.position < s.position && r.keys < standsOut:
		return nil
	case r.deletes && s.deletions < routineRuns && r.keys == s.largest[0].keys:
		return r
	case !r.deletes && s.overwritings < routineRuns && (len(s.largest) == 0 || r.keys >= s.largest[0].keys) &&
		(r.changes == 1 || r.changes >= untimedOverwrites || !r.at.IsZero()):
		return r
	default:
		return nil
	}
}

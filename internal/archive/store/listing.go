package store

import (
	"slices"
	"strings"
)

// Skip sees the names of a listing in order, and may see them again from the start. It returns "" to keep a name.
// Otherwise it returns the lowest name that is wanted after it, and the store need not request those in between.
type Skip func(name string) (next string)

// PageSize is the number of names that object storage returns for one request.
const PageSize = 1000

// Select turns objects in any order into the result of List. It reuses the slice.
func Select(objects []Object, skip Skip) []Object {
	slices.SortStableFunc(objects, func(a, b Object) int { return strings.Compare(a.Name, b.Name) })
	objects = slices.CompactFunc(objects, func(a, b Object) bool { return a.Name == b.Name })
	return slices.DeleteFunc(objects, func(o Object) bool { return skip != nil && skip(o.Name) != "" })
}

// Listing collects the result of List. A store lists the names from From on for as long as More is true, and stops
// whenever Add returns false. The result is also right if the storage ignores From, or does not sort by name, as
// rclone 1.73 and Storj do not.
type Listing struct {
	Skip Skip
	From string

	// received are the objects so far, and Skip has seen the first shown of them.
	received []Object
	shown    int
	unsorted bool

	// started, seen and last are about the request that began at From.
	started bool
	seen    int
	last    string
}

// More reports whether the store has to start listing at From.
func (l *Listing) More() bool {
	more := !l.started
	l.started, l.seen, l.last = true, 0, ""
	return more
}

// Add takes the next object, and reports whether to continue. It skips ahead only at the end of a page, because doing
// so earlier saves no request.
// Invariant: a storage that does not sort is listed in full, because skipping ahead would miss names.
func (l *Listing) Add(o Object) bool {
	l.unsorted = l.unsorted || o.Name < l.last
	if l.unsorted && l.From != "" {
		*l = Listing{Skip: l.Skip, unsorted: true}
		return false
	}
	l.seen++
	l.last = o.Name
	if o.Name < l.From {
		return true
	}
	l.received = append(l.received, o)
	if l.seen%PageSize == 0 && l.Skip != nil && !l.unsorted {
		l.skipAhead()
	}
	return l.started
}

// AddNext is Add for a storage that cannot start at From. Its request continues, and what is skipped takes no memory.
func (l *Listing) AddNext(o Object) bool {
	if !l.Add(o) {
		l.started = l.From != ""
	}
	return l.started
}

// skipAhead ends the request if Skip rejects its last name.
func (l *Listing) skipAhead() {
	var next string
	for _, o := range l.received[l.shown:] {
		next = l.Skip(o.Name)
	}
	l.shown = len(l.received)
	if next > l.last {
		l.From, l.started = next, false
	}
}

// Objects returns the result, once More is false.
func (l *Listing) Objects() []Object { return Select(l.received, l.Skip) }

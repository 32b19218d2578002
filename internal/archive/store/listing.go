package store

// Skip sees the names of a listing in order, some of them twice. It returns "" to keep a name. Otherwise it returns the
// lowest name that is wanted after it, and the store need not request those in between.
type Skip func(name string) (next string)

// PageSize is the number of names that object storage returns for one request.
const PageSize = 1000

// Listing collects the result of List. A store lists the names from From on for as long as More is true, and stops
// whenever Add returns false. The result is also right if the storage ignores From.
type Listing struct {
	Skip    Skip
	From    string
	Objects []Object

	started bool
	seen    int
}

// More reports whether the store has to start listing at From.
func (l *Listing) More() bool {
	more := !l.started
	l.started, l.seen = true, 0
	return more
}

// Add takes the next object, and reports whether to continue. It skips ahead only at the end of a page, because doing
// so earlier saves no request.
func (l *Listing) Add(o Object) bool {
	l.seen++
	if o.Name < l.From {
		return true
	}
	next := ""
	if l.Skip != nil {
		next = l.Skip(o.Name)
	}
	if next <= o.Name {
		l.Objects = append(l.Objects, o)
	} else if l.seen%PageSize == 0 {
		l.From, l.started = next, false
	}
	return l.started
}

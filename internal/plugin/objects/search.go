package objects

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/internal/archive/query"
)

// Search finds the last deletion of an object among the writes of a history.
type Search struct {
	prefix string
	wanted Name
	lives  map[Name]*life
}

// life follows the writes to one key.
type life struct {
	// marked is the write that set deletionTimestamp, and unreadable are the last writes that may have.
	marked     int64
	unreadable []int64
	// began and doubts are the same for the last deletion that has finished.
	began  int64
	doubts []int64
}

// NewSearch returns a search below a kube-apiserver's prefix.
func NewSearch(prefix string, wanted Name) *Search {
	return &Search{prefix: prefix, wanted: wanted, lives: map[Name]*life{}}
}

// Keys returns the range and the suffix of the keys whose writes it needs.
func (s *Search) Keys() (keys query.Range, suffix []byte) {
	if s.wanted.Resource == namespaces {
		return query.Range{Prefix: []byte(s.prefix + s.wanted.String()), Exact: true}, nil
	}
	return query.Range{Prefix: []byte(s.prefix)}, []byte("/" + s.wanted.path())
}

// Add takes the next write.
func (s *Search) Add(w query.Key) {
	const keptDoubts = 10
	name, valid := nameOf(s.prefix, w.Key)
	if !valid || !s.wanted.selects(name) {
		return
	}
	if s.lives[name] == nil {
		s.lives[name] = &life{}
	}
	switch l, o := s.lives[name], decode(name, w.Value); {
	case w.Version == 0:
		*l = life{began: cmp.Or(l.marked, w.ModRevision), doubts: l.unreadable}
	case !o.isReadable() && w.Version > 1:
		l.unreadable = append(l.unreadable[max(0, len(l.unreadable)-keptDoubts):], w.ModRevision)
	case !o.terminating:
		l.marked = 0
	case l.marked == 0:
		l.marked = w.ModRevision
	}
}

// Began returns the revision at which the last deletion began, or 0 if there is none. With a finalizer, that is the
// write that set deletionTimestamp: Kubernetes would delete any later state again.
func (s *Search) Began() (int64, error) {
	name, err := s.wanted.choose(maps.Keys(s.lives))
	switch l := s.lives[name]; {
	case l == nil:
		return 0, err
	case l.marked > 0:
		return 0, unfinished(name)
	case len(l.doubts) > 0 && slices.Contains(finalized, name.Resource):
		return 0, fmt.Errorf("%s is encrypted, so it is unknown which of its last updates began the deletion: revisions "+
			"%v. Name a state before that with --revision or --time", name, l.doubts)
	default:
		return l.began, nil
	}
}

func unfinished(name Name) error {
	return fmt.Errorf("the deletion of %s has not finished, so Kubernetes would delete the objects again. Wait until it "+
		"is gone, and check its finalizers if it stays. Without an EtcdArchive, run kubectl quorate backup now: a "+
		"kube-apiserver compacts etcd every 5 minutes", name)
}

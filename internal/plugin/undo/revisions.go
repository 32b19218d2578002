package undo

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/internal/archive/query"
)

// Revisions is a set of revisions, as spans in ascending order.
type Revisions []query.Span

// ParseRevisions reads a list such as 40-59,63. Both ends of a range are included.
func ParseRevisions(text string) (Revisions, error) {
	var all Revisions
	for item := range strings.SplitSeq(text, ",") {
		from, to, isRange := strings.Cut(strings.TrimSpace(item), "-")
		if !isRange {
			to = from
		}
		first, errFirst := strconv.ParseInt(from, 10, 64)
		last, errLast := strconv.ParseInt(to, 10, 64)
		if errFirst != nil || errLast != nil || first < firstRevision || last < first {
			return nil, fmt.Errorf("write a revision such as 40, a range such as 40-59, or a list such as 40-59,63. "+
				"The first change of a cluster is revision %d", firstRevision)
		}
		all = append(all, query.Span{First: first, Last: last})
	}
	return all.merged(), nil
}

// merged sorts the spans, and joins those that touch.
func (r Revisions) merged() Revisions { return query.Merge(r) }

// String is what ParseRevisions reads.
func (r Revisions) String() string {
	items := make([]string, len(r))
	for i, s := range r {
		items[i] = fmt.Sprint(s.First)
		if s.Last > s.First {
			items[i] += fmt.Sprint("-", s.Last)
		}
	}
	return strings.Join(items, ",")
}

func (r Revisions) phrase() string {
	if r.first() == r.last() {
		return "revision " + r.String()
	}
	return "revisions " + r.String()
}

func (r Revisions) first() int64 { return r[0].First }
func (r Revisions) last() int64  { return r[len(r)-1].Last }

func (r Revisions) contains(revision int64) bool {
	i, _ := slices.BinarySearchFunc(r, revision, func(s query.Span, n int64) int { return cmp.Compare(s.Last, n) })
	return i < len(r) && r[i].First <= revision
}

package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/archive/store"
)

// lockedStore refuses deletions.
type lockedStore struct{ memoryStore }

func (lockedStore) Delete(_ context.Context, name string) error {
	return fmt.Errorf("delete %s: %w", name, store.ErrKept)
}

func TestMergeAndExpire_DeletionForbidden(t *testing.T) {
	t.Parallel()
	storage := lockedStore{memoryStore{}}
	for number := int64(2); number <= 4; number++ {
		s, content := sealed(t, []Revision{{Number: number, Time: day(1), Events: []Event{{Record: []byte("x")}}}})
		storage.memoryStore[s.Name()] = content
	}
	for range 2 {
		if _, err := MergeSegments(t.Context(), storage, day(2)); !errors.Is(err, store.ErrKept) {
			t.Fatal(err)
		}
		if err := Summarize(t.Context(), storage); err != nil {
			t.Fatal(err)
		}
		if _, err := Expire(t.Context(), storage, KeyChecks{}, day(9), time.Hour); err != nil {
			t.Fatal(err)
		}
	}
	idx, err := ReadIndex(t.Context(), storage)
	if err != nil {
		t.Fatal(err)
	}
	if _, last := idx.segmentsAfter(1); last != 4 {
		t.Errorf("the log reaches to revision %d, want 4", last)
	}
}

func TestMerge_ReadersThatListedBefore(t *testing.T) {
	t.Parallel()
	full := Full{Revision: 1, Sum: "a"}
	storage := memoryStore{full.Name(): []byte("x")}
	for n := 2; n <= 4; n++ {
		s, content := sealed(t, []Revision{{Number: int64(n), After: day(n), Time: day(n), Events: []Event{{Record: []byte("x")}}}})
		storage[s.Name()] = content
	}
	idx, unread := ReadIndex(t.Context(), storage)
	first := storage[idx.Segments[0].Name()]
	if merged, err := MergeSegments(t.Context(), storage, day(9)); merged != 3 {
		t.Fatal(merged, unread, err)
	}
	storage[idx.Segments[0].Name()] = first // the readers lose the race halfway
	l := indexedLineage{ID: "l", LineageIndex: idx, storage: storage}
	if p, err := l.findPointAt(t.Context(), day(3).Add(time.Hour)); err != nil || p.Path.Revision != 3 {
		t.Errorf("a restore by time finds %v, %v", p, err)
	}
	var read []int64
	note := func(r Revision) error { read = append(read, r.Number); return nil }
	a := answer{Lineage: "l", Span: query.Span{First: 2, Last: 4}, all: []indexedLineage{l}, to: query.NewWriter(io.Discard)}
	if err := a.readLog(t.Context(), func(r Revision, _ []Stretch) error { return note(r) }); err != nil || !slices.Equal(read, []int64{2, 3, 4}) {
		t.Errorf("undo reads the revisions %v, %v", read, err)
	}
	read = nil
	if err := ReadSegmentOrMerged(t.Context(), storage, idx.Segments[2], note); err != nil || !slices.Equal(read, []int64{4}) {
		t.Errorf("the archiver reads %v, %v from its last segment", read, err)
	}
}

// With autoCompaction, each copy is built at the last compaction, which lies in a segment that was just merged.
func TestMerge_SegmentWithACopyStopsGrowing(t *testing.T) {
	t.Parallel()
	idx := LineageIndex{Fulls: []Full{{Revision: 22}}, Segments: []Segment{{First: 2, Last: 23}, {First: 24, Last: 24}, {First: 25, Last: 25}}}
	if groups := idx.groupForMerge(day(9)); len(groups) != 1 || groups[0][0].First != 24 {
		t.Errorf("got the groups %v, so yesterday's values would never expire", groups)
	}
}

// A segment that spans copies would keep its oldest values until its newest ones expire.
func TestMergeable_EndsAtEachCopy(t *testing.T) {
	t.Parallel()
	idx := LineageIndex{
		Fulls:    []Full{{Revision: 1}, {Revision: 5}},
		Segments: []Segment{{First: 2, Last: 3}, {First: 4, Last: 5}, {First: 6, Last: 7}, {First: 8, Last: 9}},
	}
	if got := idx.groupForMerge(day(1)); len(got) != 2 || !slices.Equal(got[0], idx.Segments[:2]) {
		t.Errorf("the groups are %v, want one after each copy", got)
	}
}

// Without its TTL, a restored lease would expire after a minute, with its keys.
func TestMerge_KeepsLeasesAndHashes(t *testing.T) {
	t.Parallel()
	storage := memoryStore{}
	hashes := []Hash{{Revision: 2, Compacted: 1, Sum: 1 << 31}, {Revision: 3, Compacted: 2, Sum: 5}}
	for i, ttl := range []int64{0, 3600} { // the archiver learns the TTL late
		w, err := NewSegmentWriter()
		if err != nil {
			t.Fatal(err)
		}
		revision := Revision{Number: hashes[i].Revision, Time: day(1), Events: []Event{{Record: []byte("x")}}}
		added := errors.Join(w.AddLease(7, ttl), w.AddRevision(revision), w.AddHash(hashes[i]))
		s, content, err := w.Seal()
		if err := errors.Join(added, err); err != nil {
			t.Fatal(err)
		}
		storage[s.Name()] = content
	}
	_, errMerge := MergeSegments(t.Context(), storage, day(2))
	idx, err := ReadIndex(t.Context(), storage)
	if err := errors.Join(errMerge, err); err != nil || len(idx.Segments) != 1 {
		t.Fatalf("the segments are %v (%v), want one", idx.Segments, err)
	}
	var got []Hash
	ttls := map[int64]int64{}
	err = ReadSegment(t.Context(), storage, idx.Segments[0], Visitor{
		Lease: func(id, seconds int64) { ttls[id] = seconds }, Hash: func(h Hash) { got = append(got, h) },
	})
	if err != nil || ttls[7] != 3600 || !slices.Equal(got, hashes) {
		t.Errorf("the merged segment has the TTLs %v and the hashes %v (%v)", ttls, got, err)
	}
}

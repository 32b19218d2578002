package archive

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/report"
)

// summarized has copies of the revisions 1, 3 and 6, and a segment and a head for each revision from 2 to 7 except 5.
func summarized(t *testing.T) (storage memoryStore, before LineageIndex) {
	storage = memoryStore{}
	for _, n := range []int64{1, 3, 6} {
		storage[Full{Revision: n, Sum: "a"}.Name()] = []byte("x")
	}
	for _, n := range []int{2, 3, 4, 6, 7} {
		s, content := sealed(t, []Revision{{Number: int64(n), Time: day(n), Events: []Event{{Record: []byte("x")}}}})
		storage[s.Name()], storage[logname.Mark(logname.HeadDir, s.Last, day(n))] = content, nil
	}
	before, err := ReadIndex(t.Context(), storage)
	if err = errors.Join(err, Summarize(t.Context(), storage), Summarize(t.Context(), storage)); err != nil {
		t.Fatal(err)
	}
	return storage, before
}

func TestSummarize_Format(t *testing.T) {
	t.Parallel()
	storage, before := summarized(t)
	got := slices.DeleteFunc(slices.Sorted(maps.Keys(storage)), func(name string) bool { return !strings.HasPrefix(name, "denied/") })
	want := []string{
		"denied/deletes", "denied/head/0000000000000002-1767312000000-until-0000000000000004-1767484800000",
		"denied/head/0000000000000006-1767657600000-until-0000000000000007-1767744000000",
		fmt.Sprintf("denied/log/0000000000000002-0000000000000003-1767312000000-1767398400000-summary%d.log.zst", segmentBytes(before.Segments[:2])),
	}
	if len(got) != 6 || !slices.Equal(got[:4], want) {
		t.Errorf("got %v, want %v and one more on each side of the gap", got, want)
	}
}

func TestSummarize_HidesNothing(t *testing.T) {
	t.Parallel()
	storage, before := summarized(t)
	idx, err := ReadIndex(t.Context(), storage)
	if err != nil || len(idx.Segments) != 4 || len(idx.heads) != 4 || !slices.Equal(idx.Spans(), before.Spans()) {
		t.Fatalf("the index is %+v (%v), want fewer names and the spans %v", idx, err, before.Spans())
	}
	if p, err := (indexedLineage{LineageIndex: idx, storage: storage}).findPointAt(t.Context(), day(2).Add(time.Hour)); err != nil || p.Path.Revision != 2 {
		t.Errorf("a restore by time finds %v, %v", p, err)
	}
	err = AvoidDamaged(t.Context(), storage, func() error {
		idx, err := ReadIndex(t.Context(), storage)
		chain, last := idx.WithoutDamaged().segmentsAfter(1)
		if last != 4 {
			t.Errorf("a restore test finds the log only up to revision %d", last)
		}
		return errors.Join(err, readSegments(t.Context(), storage, chain, func(int) Visitor { return Visitor{} }))
	})
	if r, _ := Survey(t.Context(), storage, report.State{}); err != nil || r.Storage != (report.Storage{DeniesDeletes: true}) {
		t.Errorf("after a restore test has read the old log (%v), the report has %+v", err, r.Storage)
	}
}

func TestMerge_DeletesSummariesOnceItCan(t *testing.T) {
	t.Parallel()
	storage, _ := summarized(t)
	if merged, err := MergeSegments(t.Context(), storage, day(9)); err != nil || merged != 2 {
		t.Errorf("merged %d segments (%v), want the two behind the first summary", merged, err)
	}
	for name := range storage {
		if strings.HasPrefix(name, deniedDir) {
			t.Errorf("%s is left", name)
		}
	}
}

package archive

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/store"
)

func TestLineageIndex_UndatedCopyRaisesOnlyTheRevision(t *testing.T) {
	t.Parallel()
	c, err := ReadIndex(t.Context(), memoryStore{
		logname.Mark(logname.HeadDir, 5, day(2)): nil, Full{Revision: 9, Sum: "a"}.Name(): []byte("x"),
	})
	if revision, at := c.newestState(); err != nil || revision != 9 || !at.Equal(day(2)) {
		t.Errorf("the newest is revision %d at %s (%v), want 9 at %s", revision, at, err, day(2))
	}
}

func TestPlanUpkeep_Rivals(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		silent []time.Duration
		want   []bool
	}{
		"an abandoned drill":      {[]time.Duration{0, time.Hour}, []bool{true, false}},
		"an abandoned original":   {[]time.Duration{time.Hour, 0}, []bool{false, true}},
		"a drill that wrote last": {[]time.Duration{time.Second, 0}, []bool{true, true}},
		"no archiver runs":        {[]time.Duration{2 * time.Hour, time.Hour}, []bool{true, true}},
	} {
		storage := memoryStore{}
		for i, silent := range tt.silent {
			id := NewLineage(1, "", 0, day(1+i)).ID
			storage[id+"/"+logname.Mark(logname.HeadDir, 5, time.Now().Add(-silent))] = nil
		}
		plan, err := PlanUpkeep(t.Context(), storage, time.Hour)
		if err != nil || !slices.EqualFunc(plan, tt.want, func(u Upkeep, want bool) bool { return u.Current == want }) {
			t.Errorf("%s: the plan is %+v (%v), want Current to be %v", name, plan, err, tt.want)
		}
	}
}

func TestBuildNextCopy_CorruptCopyFailsOnlyTheCurrentLineage(t *testing.T) {
	t.Parallel()
	storage := memoryStore{Full{Revision: 9, Sum: "a"}.Name(): []byte("x")}
	for _, current := range []bool{true, false} {
		_, err := BuildNextCopy(t.Context(), storage, KeyChecks{}, t.TempDir(), nil, current)
		if err == nil || errors.Is(err, ErrNothingNew) == current {
			t.Errorf("current is %t, and the error is %v", current, err)
		}
	}
}

func TestLineages_IgnoreLeftoverSummaries(t *testing.T) {
	t.Parallel()
	objects, _ := summarized(t)
	storage, id := memoryStore{}, NewLineage(1, "", 0, day(1)).ID
	for name, content := range objects {
		if strings.HasPrefix(name, deniedDir) {
			storage[id+"/"+name] = content
		}
	}
	all, err := Lineages(t.Context(), storage)
	if err = errors.Join(err, confirmEmpty(t.Context(), storage)); err != nil || len(all) > 0 {
		t.Errorf("the folder has %v (%v), want it to be empty", all, err)
	}
}

// timeLockedStore refuses to delete the objects of recent revisions.
type timeLockedStore struct{ memoryStore }

func (s timeLockedStore) Delete(ctx context.Context, name string) error {
	if strings.Contains(name, "/0000000000000006-") {
		return store.ErrKept
	}
	return s.memoryStore.Delete(ctx, name)
}

func TestMergeSegments_KeepsOldSummariesWhileNewOnesAreLocked(t *testing.T) {
	t.Parallel()
	storage, _ := summarized(t)
	before := len(storage)
	if _, err := MergeSegments(t.Context(), timeLockedStore{storage}, day(9)); !errors.Is(err, store.ErrKept) || len(storage) != before {
		t.Errorf("%d summaries were deleted (%v), and would be stored again with a new lock", before-len(storage), err)
	}
}

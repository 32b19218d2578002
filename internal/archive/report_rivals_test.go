package archive

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
)

// snapshotIn stores a lineage with one scheduled snapshot.
func snapshotIn(t *testing.T, folder store.Store, l Lineage) {
	t.Helper()
	snapshotAt(t, folder, l, 7)
}

// snapshotAt adds a scheduled snapshot of this revision to a lineage.
func snapshotAt(t *testing.T, folder store.Store, l Lineage, revision int64) {
	t.Helper()
	taken := l.Created.Add(time.Minute + time.Duration(revision)*time.Second)
	storage, f := store.Within(folder, l.ID), Full{Revision: revision, Compacted: revision, Size: 1, Sum: "a", Taken: taken}
	if err := errors.Join(WriteLineage(t.Context(), folder, l), storage.Create(t.Context(), f.Name(), strings.NewReader("a copy")),
		writeJSON(t.Context(), storage, f.descriptionName(), f), MarkSnapshot(t.Context(), storage, f.Revision, f.Taken),
	); err != nil {
		t.Fatal(err)
	}
}

func TestRivals_TwoLineagesOfOneCluster(t *testing.T) {
	t.Parallel()
	for _, rolledBack := range []bool{false, true} {
		folder, first, second := memoryStore{}, NewLineage(1, "", 0, day(1)), NewLineage(1, "", 0, day(1).Add(time.Second))
		if rolledBack {
			second.Parent = first.ID
		}
		snapshotIn(t, folder, first)
		snapshotIn(t, folder, second)
		if _, err := Find(t.Context(), folder, Target{}); !IsRefusal(err) || strings.Contains(err.Error(), "rolled back") != rolledBack {
			t.Errorf("rolled back: %t, but the restore says: %v", rolledBack, err)
		}
		// The next snapshot continues the second lineage, so the advice must name the first, whichever Job reports it.
		r, err := Rivals(t.Context(), folder, first.ID, nil, day(2))
		if err != nil || len(r.Rivals) != 1 || r.Rivals[0].Lineage != first.ID || r.StartedEmpty {
			t.Fatalf("the rivalry is %+v (%v), want the first lineage as the rival", r, err)
		}
		if _, err := Rivals(t.Context(), folder, second.ID, []string{first.ID}, day(2)); err != nil {
			t.Fatal(err)
		}
		if p, err := Find(t.Context(), folder, Target{}); err != nil || p.Lineage.ID != second.ID {
			t.Errorf("after the advice, the restore finds %s (%v)", p.Lineage.ID, err)
		}
	}
}

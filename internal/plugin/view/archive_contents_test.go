package view

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/internal/archive/contents"
)

func stored(revision int64, day int) contents.State {
	return contents.State{Revision: revision, Time: time.Date(2026, 1, day, 12, 0, 0, 0, time.UTC)}
}

func TestContents_ShowsWhatCanBeRestored(t *testing.T) {
	t.Parallel()
	a := contents.Archive{Bytes: 3 << 20, Lineages: []contents.Lineage{
		{
			ID: "20260101-120000-aaaaaaaa", Bytes: 1 << 20, Newest: new(stored(4711, 5)),
			Stretches: []contents.Stretch{{From: stored(1, 1), To: stored(4711, 5)}},
			Backups:   []contents.Backup{{Name: "before-\x1b[31mupgrade", State: stored(3000, 3), Bytes: 5 << 20}},
		},
		{
			ID: "20260106-120000-bbbbbbbb", Bytes: 2 << 20, Active: true, Newest: new(stored(900, 12)),
			Stretches: []contents.Stretch{{From: stored(10, 6), To: stored(500, 8)}, {From: stored(600, 9), To: stored(700, 10)}},
			Untimed:   []contents.Stretch{{From: stored(700, 10), To: stored(900, 12)}},
			Holes:     []contents.Hole{{Before: stored(500, 8), After: new(stored(600, 9))}},
		},
	}}
	want := `shop/demo: 3.0 MiB stored

Lineage 20260101-120000-aaaaaaaa, 1.0 MiB
  any time    2026-01-01T12:00:00Z to 2026-01-05T12:00:00Z  revisions 1 to 4711
  EtcdBackup  2026-01-03T12:00:00Z                          before-[31mupgrade: revision 3000, 5.0 MiB

Lineage 20260106-120000-bbbbbbbb, 2.0 MiB (being written)
  any time     2026-01-06T12:00:00Z to 2026-01-08T12:00:00Z  revisions 10 to 500
  GAP          2026-01-08T12:00:00Z to 2026-01-09T12:00:00Z  revisions 501 to 599 are missing
  any time     2026-01-09T12:00:00Z to 2026-01-10T12:00:00Z  revisions 600 to 700
  by revision  2026-01-10T12:00:00Z to 2026-01-12T12:00:00Z  revisions 701 to 900: write times are unknown

2 lineages could hold your data, and none supersedes the others. A restore must name one.
`
	if diff := cmp.Diff(want, Contents(a, "shop/demo", stored(0, 12).Time.Add(3*time.Hour))); diff != "" {
		t.Error(diff)
	}
}

func TestContents_ListsOnlyNewestSnapshots(t *testing.T) {
	t.Parallel()
	l := contents.Lineage{ID: "a", Newest: new(stored(24, 24))}
	for day := range 24 {
		l.Snapshots = append(l.Snapshots, stored(int64(day+1), day+1))
	}
	l.Snapshots = append(l.Snapshots[:2:2], l.Snapshots[12:]...)
	want := `shop/demo: 0 B stored

Lineage a, 0 B
  snapshots  2026-01-01T12:00:00Z to 2026-01-14T12:00:00Z  4 (listed with -o json)
  snapshot   2026-01-15T12:00:00Z                          revision 15
  snapshot   2026-01-16T12:00:00Z                          revision 16
  snapshot   2026-01-17T12:00:00Z                          revision 17
  snapshot   2026-01-18T12:00:00Z                          revision 18
  snapshot   2026-01-19T12:00:00Z                          revision 19
  snapshot   2026-01-20T12:00:00Z                          revision 20
  snapshot   2026-01-21T12:00:00Z                          revision 21
  snapshot   2026-01-22T12:00:00Z                          revision 22
  snapshot   2026-01-23T12:00:00Z                          revision 23
  snapshot   2026-01-24T12:00:00Z                          revision 24

The latest state is revision 24, from 2026-01-24T12:00:00Z (0 s ago).
`
	if diff := cmp.Diff(want, Contents(contents.Archive{Lineages: []contents.Lineage{l}}, "shop/demo", stored(0, 24).Time)); diff != "" {
		t.Error(diff)
	}
}

func TestContents_ShowsWhatCannotBeRestored(t *testing.T) {
	t.Parallel()
	a := contents.Archive{Lineages: []contents.Lineage{{
		ID: "a", Newest: new(stored(20, 2)), Stretches: []contents.Stretch{{From: stored(1, 1), To: stored(20, 2)}},
		Holes: []contents.Hole{{Before: stored(20, 2), Stored: new(stored(90, 4))}},
	}, {ID: "b", Problem: "It cannot be read: EOF"}}}
	want := `shop/demo: 0 B stored

Lineage a, 0 B
  any time  2026-01-01T12:00:00Z to 2026-01-02T12:00:00Z  revisions 1 to 20
  GAP       2026-01-02T12:00:00Z to 2026-01-04T12:00:00Z  revisions 21 to 90 cannot be restored: some are missing

Lineage b, 0 B
  It cannot be read: EOF

2 lineages could hold your data, and none supersedes the others. A restore must name one.
`
	const choice = "\nLineage a: the original data.\n" +
		"The latest state that can be restored is revision 20, from 2026-01-02T12:00:00Z (2 d ago).\n"
	a.Lineages[0].Origin = "the original data"
	if c := a.Choices(); len(c) != 1 || c[0].Revision != 20 || Choice(c[0], stored(0, 4).Time) != choice {
		t.Errorf("the choices are %+v", c)
	}
	if diff := cmp.Diff(want, Contents(a, "shop/demo", stored(0, 4).Time)); diff != "" {
		t.Error(diff)
	}
	a.Lineages = a.Lineages[1:]
	if got := outcome(a, time.Now()); got != "Nothing can be restored: there is no full backup." {
		t.Errorf("the outcome is %q", got)
	}
}

func TestContents_ListsNewestRestoreTests(t *testing.T) {
	t.Parallel()
	l := contents.Lineage{ID: "a", Newest: new(stored(7, 7))}
	for day := 1; day <= 7; day++ {
		l.RestoreTests = append(l.RestoreTests, contents.RestoreTest{
			Time: stored(0, day).Time, Revision: int64(day), Keys: 12, Etcd: "3.7.5", HashMatched: day == 7,
		})
	}
	unread := contents.Lineage{ID: "b", Replaced: true, RestoreTestsError: "access denied"}
	want := `shop/demo: 0 B stored

Lineage a, 0 B
  tests passed  2026-01-01T12:00:00Z to 2026-01-02T12:00:00Z  2 (listed with -o json)
  test passed   2026-01-03T12:00:00Z                          revision 3, 12 keys, etcd 3.7.5
  test passed   2026-01-04T12:00:00Z                          revision 4, 12 keys, etcd 3.7.5
  test passed   2026-01-05T12:00:00Z                          revision 5, 12 keys, etcd 3.7.5
  test passed   2026-01-06T12:00:00Z                          revision 6, 12 keys, etcd 3.7.5
  test passed   2026-01-07T12:00:00Z                          revision 7, 12 keys, etcd 3.7.5, matched the members' hash

Lineage b, 0 B (superseded)
  Its restore tests cannot be read: access denied
`
	got := Contents(contents.Archive{Lineages: []contents.Lineage{l, unread}}, "shop/demo", stored(0, 7).Time)
	if diff := cmp.Diff(want, got[:min(len(got), len(want))]); diff != "" {
		t.Error(diff)
	}
}

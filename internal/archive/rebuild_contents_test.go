package archive

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// at is half a second past an hour on January 1: archives store milliseconds, users write seconds.
func at(hour int) time.Time { return day(1).Add(time.Duration(hour)*time.Hour + 500*time.Millisecond) }

func came(revision int64, hour int) contents.State {
	return contents.State{Revision: revision, Time: day(1).Add(time.Duration(hour)*time.Hour + time.Second)}
}

func until(revision int64, hour int) contents.State {
	return contents.State{Revision: revision, Time: day(1).Add(time.Duration(hour) * time.Hour)}
}

func TestLineageIndex_Contents(t *testing.T) {
	t.Parallel()
	segment := func(first, last int64, from, until int) Segment {
		return Segment{First: first, Last: last, From: at(from), Until: at(until)}
	}
	full := func(revision int64, hour int) Full { return Full{Revision: revision, Taken: at(hour), Size: 4096} }
	for name, tt := range map[string]struct {
		c    LineageIndex
		want contents.Lineage
	}{
		"continuous backup with a hole": {
			c: LineageIndex{
				Fulls: []Full{full(10, 1), full(30, 5)}, Segments: []Segment{segment(11, 20, 1, 3), segment(31, 40, 5, 7)},
			},
			want: contents.Lineage{
				Newest: new(until(40, 7)),
				Stretches: []contents.Stretch{
					{From: came(10, 1), To: until(20, 3)}, {From: came(30, 5), To: until(40, 7)},
				},
				Holes: []contents.Hole{{Before: until(20, 3), After: new(came(30, 5))}},
			},
		},
		"a part of the log is missing, and no copy follows": {
			c: LineageIndex{Fulls: []Full{full(10, 1)}, Segments: []Segment{segment(11, 20, 1, 3), segment(25, 90, 4, 9)}},
			want: contents.Lineage{
				Newest:    new(until(20, 3)),
				Stretches: []contents.Stretch{{From: came(10, 1), To: until(20, 3)}},
				Holes:     []contents.Hole{{Before: until(20, 3), Stored: new(until(90, 9))}},
			},
		},
		"scheduled snapshots, then continuous backup": {
			c: LineageIndex{
				Fulls: []Full{full(10, 1), full(20, 2), full(30, 5)}, Segments: []Segment{segment(31, 40, 5, 7)},
				Moments: []report.Moment{{Revision: 10, Time: at(1)}, {Revision: 20, Time: at(2)}},
			},
			want: contents.Lineage{
				Newest: new(until(40, 7)), Snapshots: []contents.State{came(10, 1), came(20, 2)},
				Stretches: []contents.Stretch{{From: came(30, 5), To: until(40, 7)}},
			},
		},
		"a backup that is older than the rest, and one whose copy is gone": {
			c: LineageIndex{
				Fulls: []Full{full(10, 1), full(30, 5)}, Segments: []Segment{segment(31, 40, 5, 7)},
				Backups: []NamedBackup{
					{Name: "before-upgrade", Full: full(10, 1).Name(), Revision: 10, Time: at(1)},
					{Name: "lost", Full: "full/other", Revision: 11, Time: at(2)},
				},
			},
			want: contents.Lineage{
				Newest:    new(until(40, 7)),
				Stretches: []contents.Stretch{{From: came(30, 5), To: until(40, 7)}},
				Backups: []contents.Backup{
					{Name: "before-upgrade", State: came(10, 1), Bytes: 4096}, {Name: "lost", State: came(11, 2), Gone: true},
				},
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(tt.want, tt.c.listContents()); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// unreadable is a store with an object that cannot be read.
type unreadable struct {
	store.Store
	name string
}

func (u unreadable) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	if name == u.name {
		return nil, errors.New("the disk is broken")
	}
	return u.Store.Open(ctx, name)
}

func TestContents_UnreadableLineageHidesNoOther(t *testing.T) {
	t.Parallel()
	storage := stored(t, map[string][]byte{
		"first/" + Full{Revision: 10, Sum: "a"}.Name(): []byte("\x28\xb5\x2f\xfd and enough bytes of a copy"),
	})
	for i, id := range []string{"first", "second"} {
		for name, value := range map[string]any{
			lineageName: Lineage{ID: id, Created: day(i + 1), Cluster: 0xbeef},
			Full{Revision: 10, Sum: "a"}.descriptionName(): Full{Revision: 10, Sum: "a", Taken: day(i + 1)},
			pointDir + "a/b" + ".json":                     NamedBackup{Name: "a"},
		} {
			if err := writeJSON(t.Context(), store.Within(storage, id), name, value); err != nil {
				t.Fatal(err)
			}
		}
	}
	got, err := Contents(t.Context(), unreadable{storage, "second/" + Full{Revision: 10, Sum: "a"}.descriptionName()})
	if err != nil || len(got.Lineages) != 2 {
		t.Fatalf("Contents = %+v, %v, want two lineages", got, err)
	}
	first, second := got.Lineages[0], got.Lineages[1]
	if first.Newest == nil || first.ClusterID != "beef" || first.Problem != "" {
		t.Errorf("the first is %+v", first)
	}
	if second.Newest != nil || !strings.Contains(second.Problem, "the disk is broken") {
		t.Errorf("the second is %+v", second)
	}
	if c := got.Choices(); len(c) != 1 || c[0].Lineage != "first" {
		t.Errorf("the choices are %+v, want one that names the first, because the second may be newer", c)
	}
}

func TestTryNewest_ReportsObstacles(t *testing.T) {
	t.Parallel()
	idx := LineageIndex{Fulls: []Full{{Revision: 10}}}
	for want, files := range map[string]map[string][]byte{
		"It is encrypted: a restore needs its identity": {idx.Fulls[0].Name(): []byte("age-encryption.org/v1\n-> X25519")},
		"Its newest full copy cannot be read":           nil,
	} {
		got, encrypted := idx.probeNewestCopy(t.Context(), stored(t, files))
		if encrypted != (files != nil) {
			t.Errorf("%s: encrypted = %t", want, encrypted)
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("it says %q, want %q", got, want)
		}
	}
}

func TestFolders_FindsArchives(t *testing.T) {
	t.Parallel()
	storage := stored(t, nil)
	for _, name := range []string{
		"shop/demo/20260101/lineage.json", "shop/demo/20260101/full/1.json", "shop/other/20260101/log/1", "old.db", "a/b/c/d",
		"etcd/shop/demo/20260101/full/1.json",
	} {
		if err := storage.Create(t.Context(), name, bytes.NewReader(nil)); err != nil {
			t.Fatal(err)
		}
	}
	got, err := Folders(t.Context(), storage)
	if diff := cmp.Diff([]string{"etcd/shop/demo", "shop/demo", "shop/other"}, got); err != nil || diff != "" {
		t.Error(err, diff)
	}
}

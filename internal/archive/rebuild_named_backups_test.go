package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/archive/store"
)

// namedFolder is a folder with one lineage, whose objects can be locked, and whose listing can fail.
type namedFolder struct {
	memoryStore
	t        *testing.T
	lineage  string
	locked   []string
	unlisted error
}

func newNamedFolder(t *testing.T) *namedFolder {
	l := NewLineage(1, "", 0, day(1))
	f := &namedFolder{memoryStore: memoryStore{}, t: t, lineage: l.ID}
	if err := WriteLineage(t.Context(), f, l); err != nil {
		t.Fatal(err)
	}
	return f
}

func (f *namedFolder) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	if slices.Contains(f.locked, name) {
		return nil, ErrNoKey
	}
	return f.memoryStore.Open(ctx, name)
}

func (f *namedFolder) List(ctx context.Context, prefix string, skip store.Skip) ([]store.Object, error) {
	objects, err := f.memoryStore.List(ctx, prefix, skip)
	return objects, errors.Join(err, f.unlisted)
}

// backUp stores the backup "before" with the revision for its ID, and returns the name of its copy.
func (f *namedFolder) backUp(owner string, revision int64) string {
	full := Full{Revision: revision, Sum: "a"}
	f.memoryStore[f.lineage+"/"+full.Name()] = []byte("x")
	n := NamedBackup{Name: "before", ID: owner + fmt.Sprint(revision), Owner: owner, Full: full.Name(), Revision: revision, Time: day(int(revision))}
	if err := WriteNamedBackup(f.t.Context(), store.Within(f, f.lineage), n); err != nil {
		f.t.Fatal(err)
	}
	return f.lineage + "/" + full.Name()
}

// logThree stores the segment that leads from revision 2 to 3, and returns its name.
func (f *namedFolder) logThree() string {
	s, content := sealed(f.t, pin(3))
	f.memoryStore[f.lineage+"/"+s.Name()] = content
	return f.lineage + "/" + s.Name()
}

func TestCheckNamedBackups(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		change          func(f *namedFolder, second string)
		missing, locked int64
	}{
		"both are there":      {func(*namedFolder, string) {}, 0b00, 0b00},
		"the folder is empty": {func(f *namedFolder, _ string) { clear(f.memoryStore) }, 0b11, 0b00},
		"a copy is gone":      {func(f *namedFolder, second string) { delete(f.memoryStore, second) }, 0b10, 0b00},
		"a copy is emptied":   {func(f *namedFolder, second string) { f.memoryStore[second] = nil }, 0b10, 0b00},
		"a name is gone":      {func(f *namedFolder, _ string) { delete(f.memoryStore, f.lineage+"/point/before/2.json") }, 0b01, 0b00},
		"a copy is locked":    {func(f *namedFolder, second string) { f.locked = []string{second} }, 0b00, 0b10},
		"the log leads there": {func(f *namedFolder, second string) { f.locked = []string{second}; f.logThree() }, 0b00, 0b00},
		"the log is locked":   {func(f *namedFolder, second string) { f.locked = []string{second, f.logThree()} }, 0b00, 0b10},
	} {
		t.Run(name, func(t *testing.T) {
			f := newNamedFolder(t)
			f.backUp("", 2)
			tt.change(f, f.backUp("", 3))
			got, err := CheckNamedBackups(t.Context(), f, nil, []string{"2", "3"})
			if err != nil || got.Missing.Int64() != tt.missing || got.Locked.Int64() != tt.locked {
				t.Errorf("the result is %+v (%v), want the bits %b missing and %b locked", got, err, tt.missing, tt.locked)
			}
		})
	}
	t.Run("a failed listing says nothing", func(t *testing.T) {
		f := newNamedFolder(t)
		f.unlisted = store.ErrRefused
		if got, err := CheckNamedBackups(t.Context(), f, nil, []string{"2"}); got != nil || err == nil {
			t.Errorf("the result is %+v (%v)", got, err)
		}
	})
}

func TestFind_ReusedBackupName(t *testing.T) {
	t.Parallel()
	f := newNamedFolder(t)
	finds := func(target Target, want int64) {
		t.Helper()
		if p, err := Find(t.Context(), f, target); err != nil || p.Path.Revision != want {
			t.Errorf("%+v finds %v (%v), want revision %d", target, p, err, want)
		}
	}
	f.backUp("first", 2)
	f.backUp("first", 3)
	finds(Target{Name: "before"}, 3)
	f.backUp("idle", 3)
	finds(Target{Name: "before"}, 3)

	f.backUp("second", 5)
	for target, want := range map[Target]string{
		{Name: "before"}:                     "--revision=%d --lineage=%s",
		{Name: "before", Lineage: f.lineage}: "--revision=%d --lineage=%s",
		{Name: "before", Cluster: 1}:         "{revision: %d, lineage: %s}",
	} {
		_, err := Find(t.Context(), f, target)
		refused, is := errors.AsType[*AmbiguousName](err)
		if !is || !IsRefusal(err) || len(refused.Namesakes) != 2 {
			t.Fatalf("%+v ends with %v, want a choice of two", target, err)
		}
		for _, revision := range []int64{3, 5} {
			if text := err.Error(); !strings.Contains(text, fmt.Sprintf(want, revision, f.lineage)) || !strings.Contains(text, timeText(day(int(revision)))) {
				t.Errorf("revision %d is not offered: %v", revision, err)
			}
			finds(Target{Revision: revision, Lineage: f.lineage}, revision)
		}
	}
}

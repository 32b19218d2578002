package driver

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

// archiveIn opens the archive shop/demo below a prefix.
func archiveIn(t *testing.T, s *storetest.S3, prefix string) store.Store {
	t.Helper()
	storage, err := placeIn(t, s, prefix).Open()
	if err != nil {
		t.Fatal(err)
	}
	return storage
}

func placeIn(t *testing.T, s *storetest.S3, prefix string) *Place {
	t.Helper()
	d := s.Destination()
	d.Prefix = &prefix
	return &Place{
		Destination: v1alpha1.ArchiveDestination{S3: &d}, Folder: "shop/demo", Credentials: storetest.S3Secret(t, "test"),
	}
}

func names(t *testing.T, storage store.Store) []string {
	t.Helper()
	objects, err := storage.List(t.Context(), "", nil)
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, o := range objects {
		all = append(all, o.Name)
	}
	return all
}

func TestPrefix_SlashesDoNotMatter(t *testing.T) {
	t.Parallel()
	for _, habits := range []storetest.Habits{{}, {RefusesEmptyFolders: true}, {AllowedPrefix: "etcd/shop/"}} {
		s := storetest.NewS3(t, habits)
		for _, prefix := range []string{"etcd/", "etcd", "/etcd", "//etcd//"} {
			storage := archiveIn(t, s, prefix)
			write(t, storage, "first/log/1", "one")
			if got := names(t, storage); !slices.Equal(got, []string{"first/log/1"}) {
				t.Errorf("%+v, %q: the archive has %q", habits, prefix, got)
			}
		}
		if want := []string{"etcd/shop/demo/first/log/1"}; !slices.Equal(s.Names(), want) {
			t.Errorf("%+v: the store has %q, want %q", habits, s.Names(), want)
		}
	}
}

// Former releases turned the prefix etcd/ into etcd//shop/demo.
func TestPrefix_LegacyArchiveContinuesInPlace(t *testing.T) {
	t.Parallel()
	for _, prefix := range []string{"etcd/", "etcd", "/etcd"} {
		s := storetest.NewS3(t, storetest.Habits{})
		s.Put("etcd//shop/demo/first/log/1", []byte("one"))
		s.Put("etcd/shop/demo/other/log/1", []byte("of an archive with the prefix etcd"))
		s.Put("etcd/shop/demo/other/", nil) // a folder that a console made
		storage := archiveIn(t, s, prefix)
		write(t, storage, "first/log/1", "changed")
		write(t, storage, "first/log/2", "two")
		write(t, storage, "other/log/2", "two")
		write(t, storage, "second/log/1", "one")
		want := []string{"first/log/1", "first/log/2", "other/log/1", "other/log/2", "second/log/1"}
		if diff := cmp.Diff(want, names(t, storage)); diff != "" {
			t.Errorf("%q: the archive has (-want +got)\n%s", prefix, diff)
		}
		if got := names(t, store.Within(storage, "first")); !slices.Equal(got, []string{"log/1", "log/2"}) {
			t.Errorf("%q: the lineage has %q", prefix, got)
		}
		for name, content := range map[string]string{
			"etcd//shop/demo/first/log/1": "one", "etcd//shop/demo/first/log/2": "two",
			"etcd/shop/demo/other/log/2": "two", "etcd/shop/demo/second/log/1": "one",
		} {
			if got := string(s.Content(name)); got != content {
				t.Errorf("%q: %s has %q, want %q", prefix, name, got, content)
			}
		}
		if err := storage.Delete(t.Context(), "first/log/1"); err != nil || s.Content("etcd//shop/demo/first/log/1") != nil {
			t.Errorf("%q: what was deleted is there: %v", prefix, err)
		}
	}
}

// With wrong credentials the legacy path cannot be checked. It is checked again once they are right.
func TestPrefix_LegacyPathFoundAfterCredentialsAreFixed(t *testing.T) {
	t.Parallel()
	s := storetest.NewS3(t, storetest.Habits{Keys: []string{"later"}})
	s.Put("etcd//shop/demo/first/log/1", []byte("one"))
	storage := archiveIn(t, s, "etcd")
	if err := storage.Create(t.Context(), "first/log/2", strings.NewReader("two")); !errors.Is(err, store.ErrRefused) {
		t.Errorf("the error is %v", err)
	}
	s.Become(storetest.Habits{})
	write(t, storage, "first/log/2", "two")
	if s.Content("etcd//shop/demo/first/log/2") == nil {
		t.Errorf("the store has %q", s.Names())
	}
}

func TestPrefix_SnapshotPathIsRelativeOrAbsolute(t *testing.T) {
	t.Parallel()
	s := storetest.NewS3(t, storetest.Habits{})
	s.Put("etcd/old.db", []byte("old"))
	for _, path := range []string{"old.db", "/old.db", "etcd/old.db", "/etcd//old.db"} {
		storage, err := placeIn(t, s, "etcd/").OpenFiles()
		if err != nil {
			t.Fatal(err)
		}
		object, err := storage.Open(t.Context(), path)
		if err != nil {
			t.Errorf("%s: %v", path, err)
			continue
		}
		if content, err := io.ReadAll(object); string(content) != "old" || err != nil || object.Close() != nil {
			t.Errorf("%s has %q, %v", path, content, err)
		}
	}
	storage, err := placeIn(t, s, "etcd").OpenFiles()
	if err != nil {
		t.Fatal(err)
	}
	_, err = storage.Open(t.Context(), "new.db")
	if err == nil || !strings.Contains(err.Error(), "the store has no file etcd/new.db, and no file new.db: correct path") {
		t.Errorf("the error is %v", err)
	}
}

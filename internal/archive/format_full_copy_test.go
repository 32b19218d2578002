package archive

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"testing/iotest"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// cutOff is a store whose connection breaks while an object is read.
type cutOff struct {
	memoryStore
	err error
}

func (c cutOff) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	object, err := c.memoryStore.Open(ctx, name)
	return io.NopCloser(io.MultiReader(io.LimitReader(object, 100), iotest.ErrReader(c.err))), err
}

// smallCopy stores a full copy.
func smallCopy(t *testing.T) (memoryStore, Full) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "small.db")
	d, err := newDatabase(path)
	if err != nil {
		t.Fatal(err)
	}
	defer d.discard()
	err = errors.Join(d.ensureBucket(datadir.KeyBucket), d.ensureBucket(datadir.MetaBucket), d.put(datadir.KeyBucket, recordKey(7, 0, false), make([]byte, 99)))
	if err = errors.Join(err, d.finishSnapshot()); err != nil {
		t.Fatal(err)
	}
	f, err := describeDatabase(path)
	if err != nil {
		t.Fatal(err)
	}
	if f.Sum, err = verifyChecksum(path); err != nil {
		t.Fatal(err)
	}
	storage := memoryStore{}
	if err := PushFull(t.Context(), storage, f, path); err != nil {
		t.Fatal(err)
	}
	return storage, f
}

func TestFetchFull_DamageOrStoreError(t *testing.T) {
	t.Parallel()
	away := errors.New("no route to the store")
	for name, tt := range map[string]struct {
		change  func(storage memoryStore, f *Full) store.Store
		damaged bool
	}{
		"gone": {damaged: true, change: func(s memoryStore, f *Full) store.Store {
			delete(s, f.Name())
			return s
		}},
		"cut": {damaged: true, change: func(s memoryStore, f *Full) store.Store {
			s[f.Name()] = s[f.Name()][:len(s[f.Name()])/2]
			return s
		}},
		"empty": {damaged: true, change: func(s memoryStore, f *Full) store.Store {
			s[f.Name()] = nil
			return s
		}},
		"changed": {damaged: true, change: func(s memoryStore, f *Full) store.Store {
			s[f.Name()][len(s[f.Name()])/2] ^= 1
			return s
		}},
		"another copy under its name": {damaged: true, change: func(s memoryStore, f *Full) store.Store {
			content := s[f.Name()]
			f.Sum = "0123"
			s[f.Name()] = content
			return s
		}},
		"another revision in its description": {damaged: true, change: func(s memoryStore, f *Full) store.Store {
			content := s[f.Name()]
			f.Revision++
			s[f.Name()] = content
			return s
		}},
		"other users in its description": {damaged: true, change: func(s memoryStore, f *Full) store.Store {
			f.Authentication++
			return s
		}},
		"in cold storage": {damaged: true, change: func(s memoryStore, _ *Full) store.Store {
			return cutOff{s, store.ErrUnreadable}
		}},
		"the connection breaks": {change: func(s memoryStore, _ *Full) store.Store { return cutOff{s, away} }},
		"nothing is wrong":      {change: func(s memoryStore, _ *Full) store.Store { return s }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			storage, f := smallCopy(t)
			changed := tt.change(storage, &f)
			err := fetchFull(t.Context(), changed, f, filepath.Join(t.TempDir(), "full.db"), false)
			if damage, is := errors.AsType[*Damaged](err); is != tt.damaged || tt.damaged && damage.Object != f.Name() {
				t.Errorf("the error is %v", err)
			}
			if _, cut := changed.(cutOff); err == nil && (cut || tt.damaged) {
				t.Error("there is no error")
			}
		})
	}
}

func TestFetchFull_UnwritableTargetIsNotDamage(t *testing.T) {
	t.Parallel()
	storage, f := smallCopy(t)
	err := fetchFull(t.Context(), storage, f, filepath.Join(t.TempDir(), "absent", "full.db"), false)
	if err == nil || IsDamaged(err) {
		t.Errorf("the error is %v", err)
	}
}

// slowMember takes a second to begin its snapshot, and a minute for each part.
type slowMember struct {
	clientv3.Maintenance
	content io.Reader
	now     time.Time
}

func (m *slowMember) SnapshotWithVersion(context.Context) (*clientv3.SnapshotResponse, error) {
	m.now = m.now.Add(time.Second)
	return &clientv3.SnapshotResponse{Snapshot: io.NopCloser(m), Version: "3.6.0"}, nil
}

func (m *slowMember) Read(b []byte) (int, error) {
	m.now = m.now.Add(time.Minute)
	return m.content.Read(b)
}

func TestTakeFull_DatedWhenItsStateIsFixed(t *testing.T) {
	t.Parallel()
	storage, stored := smallCopy(t)
	path := filepath.Join(t.TempDir(), "member.db")
	if err := fetchFull(t.Context(), storage, stored, path, false); err != nil {
		t.Fatal(err)
	}
	content, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = content.Close() }()
	member := &slowMember{content: content, now: day(1)}
	f, err := TakeFull(clock.With(t.Context(), func() time.Time { return member.now }), nil, member, path+".copy")
	if want := day(1).Add(time.Second); err != nil || !f.Taken.Equal(want) {
		t.Errorf("the copy is dated %s (%v), want %s", f.Taken, err, want)
	}
}

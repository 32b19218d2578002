package archive

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// expiredObjects returns what retention deletes from a store without locks, in order.
func (idx LineageIndex) expiredObjects(proofs []report.Proof, begin, now time.Time) []string {
	e := &expiry{storage: memoryStore{}, begin: begin, now: now}
	if err := e.deleteExpired(context.Background(), idx, proofs); err != nil {
		panic(err) // this store never fails
	}
	return e.deleted
}

// lockingBucket refuses to delete or overwrite an object for some days after it was stored.
type lockingBucket struct {
	memoryStore
	stored              map[string]int
	today, lock, denied int
}

func (b *lockingBucket) isLocked(name string) bool {
	_, exists := b.memoryStore[name]
	return exists && b.today < b.stored[name]+b.lock
}

func (b *lockingBucket) Create(ctx context.Context, name string, content io.Reader) error {
	if b.isLocked(name) {
		return store.ErrRefused
	}
	b.stored[name] = b.today
	return b.memoryStore.Create(ctx, name, content)
}

func (b *lockingBucket) Delete(ctx context.Context, name string) error {
	if b.isLocked(name) {
		b.denied++
		return store.ErrKept
	}
	return b.memoryStore.Delete(ctx, name)
}

const writesOfDay = 10

// storeDay stores today's segments and heads, and a proven copy of the last revision.
func (b *lockingBucket) storeDay(t *testing.T) (first Segment) {
	t.Helper()
	last := int64(b.today * writesOfDay)
	at := day(b.today)
	for n := last - writesOfDay + 1; n <= last; n++ {
		s, content := sealed(t, []Revision{{Number: n, Time: at, Events: []Event{{Record: []byte("x")}}}})
		if err := errors.Join(b.Create(t.Context(), s.Name(), bytes.NewReader(content)), MarkComplete(t.Context(), b, n, at)); err != nil {
			t.Fatal(err)
		}
		if first.Last == 0 {
			first = s
		}
	}
	f := Full{Revision: last, Sum: "a", Size: 1, Taken: at}
	proof := report.Proof{Full: f.Name(), Revision: last, At: at}
	if err := errors.Join(b.Create(t.Context(), f.Name(), strings.NewReader("a copy")), writeJSON(t.Context(), b, f.descriptionName(), f),
		writeJSON(t.Context(), b, proofName(proof), proof)); err != nil {
		t.Fatal(err)
	}
	return first
}

func TestExpire_LockLongerThanWindow(t *testing.T) {
	t.Parallel()
	const lock, window = 6, 48 * time.Hour
	b := &lockingBucket{memoryStore: memoryStore{}, stored: map[string]int{}, lock: lock}
	var damaged string
	var sizes []int
	for b.today = 1; b.today <= 30; b.today++ {
		switch first := b.storeDay(t); b.today {
		case 3:
			damaged = first.Name()
		case 7: // so the mark is locked for longer than the segment
			if err := (&Damaged{Object: damaged, Err: store.ErrUnreadable}).writeMarker(t.Context(), b); err != nil {
				t.Fatal(err)
			}
		}
		b.denied = 0
		_, err := Expire(t.Context(), b, KeyChecks{}, day(b.today), window)
		if !errors.Is(err, store.ErrKept) || b.denied > 14 {
			t.Fatalf("day %d: %d requests are denied, and the error is %v", b.today, b.denied, err)
		}
		if err := Summarize(t.Context(), b); err != nil {
			t.Fatalf("day %d: %v", b.today, err)
		}
		oldest := int64(max(1, b.today-lock+1) * writesOfDay) // the revision of the oldest locked copy
		objects, _ := b.List(t.Context(), "log/", nil)
		idx, _ := newIndex(t.Context(), b, objects)
		if _, last := idx.segmentsAfter(oldest); last != int64(b.today*writesOfDay) {
			t.Fatalf("day %d: the log after the oldest locked copy ends at revision %d", b.today, last)
		}
		// The log that leads to that copy is as young as the copy, and so is the summary of the segment before it.
		if from := idx.Segments[0].First; from < oldest-writesOfDay {
			t.Fatalf("day %d: the log begins at revision %d, and the oldest locked copy is at %d", b.today, from, oldest)
		}
		if b.memoryStore[damaged] != nil && b.today >= 7 && b.memoryStore[damagedDir+damaged] == nil {
			t.Fatalf("day %d: a damaged segment has lost its mark", b.today)
		}
		sizes = append(sizes, len(b.memoryStore))
	}
	if b.memoryStore[damagedDir+damaged] != nil || sizes[29] > sizes[19] {
		t.Errorf("the mark of an expired segment is left, or the bucket grows: %v", sizes)
	}
}

// A legal hold on one copy keeps the log after it, although the store would delete that.
func TestExpire_HeldCopyKeepsItsLog(t *testing.T) {
	t.Parallel()
	b := &lockingBucket{memoryStore: memoryStore{}, stored: map[string]int{}}
	for b.today = 1; b.today <= 6; b.today++ {
		b.storeDay(t)
	}
	b.stored[Full{Revision: 2 * writesOfDay, Sum: "a"}.Name()] = 99
	if _, err := Expire(t.Context(), b, KeyChecks{}, day(7), time.Hour); !errors.Is(err, store.ErrKept) {
		t.Errorf("the error is %v", err)
	}
	idx, err := ReadIndex(t.Context(), b)
	if spans := idx.Spans(); err != nil || len(spans) != 1 || spans[0].First != 2*writesOfDay || idx.Segments[0].First != 2*writesOfDay+1 {
		t.Errorf("the archive has %+v (%v), want everything from the held copy on, and no older log", spans, err)
	}
}

// dyingStore fails after its first deletion.
type dyingStore struct {
	memoryStore
	dead bool
}

func (s *dyingStore) Delete(ctx context.Context, name string) error {
	if s.dead {
		return context.Canceled
	}
	s.dead = true
	return s.memoryStore.Delete(ctx, name)
}

func TestExpire_KilledWhileDeletingReplacedCopy(t *testing.T) {
	t.Parallel()
	ctx, storage := t.Context(), memoryStore{}
	old := Full{Revision: 5, Sum: sumOf([]byte("a")), Size: 1, Taken: day(1)}
	replacement := Full{Revision: 5, Sum: sumOf([]byte("b")), Size: 1, Taken: day(2)}
	for _, f := range []Full{old, replacement} {
		storage[f.Name()] = []byte("a copy")
		proof := report.Proof{Full: f.Name(), Revision: f.Revision, At: f.Taken}
		if err := errors.Join(writeJSON(ctx, storage, f.descriptionName(), f), writeJSON(ctx, storage, proofName(proof), proof)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := Expire(ctx, &dyingStore{memoryStore: storage}, KeyChecks{}, day(9), time.Hour); !errors.Is(err, context.Canceled) {
		t.Fatalf("the first run ended with %v", err)
	}
	if _, err := Expire(ctx, storage, KeyChecks{}, day(9), time.Hour); err != nil {
		t.Fatal(err)
	}
	idx, err := ReadIndex(ctx, storage)
	if path, unavailable := idx.PathTo(5); err != nil || len(idx.Fulls) != 1 || path.Full.Name() != replacement.Name() {
		t.Errorf("%v are left, and a restore uses %s (%v, %v)", namesOf(idx.Fulls), path.Full.Name(), err, unavailable)
	}
}

package archive

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"pgregory.net/rapid"

	"github.com/quorate/quorate/internal/etcd/datadir"
)

// written is what clients did to a few keys, from revision 2 on, and the state after each revision.
type written struct {
	revisions []Revision
	states    map[int64]map[string]string // records by key
}

func drawHistory(t *rapid.T) written {
	h := written{states: map[int64]map[string]string{1: {}}}
	for number := range int64(rapid.IntRange(1, 30).Draw(t, "revisions")) {
		r, state := Revision{Number: number + 2}, maps.Clone(h.states[number+1])
		for range rapid.IntRange(1, 3).Draw(t, "events") {
			key := fmt.Sprintf("key/%d", rapid.IntRange(0, 4).Draw(t, "key"))
			_, lives := state[key]
			r.change(t, state, key, 0, lives && rapid.Bool().Draw(t, "deleted"))
		}
		h.revisions, h.states[r.Number] = append(h.revisions, r), state
	}
	return h
}

// change adds an event to a revision, and to the state after it.
func (r *Revision) change(t rapid.TB, state map[string]string, key string, lease int64, deleted bool) {
	kind := mvccpb.Event_PUT
	if deleted {
		kind = mvccpb.Event_DELETE
	}
	e, err := NewEvent(&mvccpb.Event{Type: kind, Kv: &mvccpb.KeyValue{
		Key: []byte(key), Value: fmt.Appendf(nil, "%d/%d/%0300d", r.Number, len(r.Events), 0), ModRevision: r.Number,
		Lease: lease,
	}})
	if err != nil {
		t.Fatal(err)
	}
	r.Events = append(r.Events, e)
	if state[key] = string(e.Record); deleted {
		delete(state, key)
	}
}

func (h written) last() int64 { return int64(len(h.revisions)) + 1 }

// copyOf writes a member's database at a revision: the keys live at the compaction, and all changes since.
func (h written) copyOf(t rapid.TB, path string, compacted, revision int64) Full {
	d, err := newDatabase(path)
	if err != nil {
		t.Fatal(err)
	}
	defer d.discard()
	for _, name := range []string{datadir.AlarmBucket, datadir.AuthBucket, datadir.KeyBucket, datadir.LeaseBucket, datadir.MetaBucket} {
		if err := d.ensureBucket(name); err != nil {
			t.Fatal(err)
		}
	}
	for _, r := range h.revisions[:revision-1] {
		for n, e := range r.Events {
			lived := !e.Deleted && h.states[compacted][string(keyOf(e.Record))] == string(e.Record)
			if r.Number <= compacted && !lived {
				continue
			}
			if err := d.put(datadir.KeyBucket, recordKey(r.Number, n, e.Deleted), e.Record); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := d.put(datadir.MetaBucket, []byte(datadir.FinishedCompact), recordKey(compacted, 0, false)); err != nil {
		t.Fatal(err)
	}
	if err := d.finishSnapshot(); err != nil {
		t.Fatal(err)
	}
	f, err := describeDatabase(path)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// stateIn returns a database's records by key. Each key must occur once.
func stateIn(t rapid.TB, path string) map[string]string {
	state := map[string]string{}
	err := datadir.View(path, func(tx *bolt.Tx) error {
		return tx.Bucket([]byte(datadir.KeyBucket)).ForEach(func(_, record []byte) error {
			key := string(keyOf(record))
			if _, twice := state[key]; twice {
				t.Errorf("%s is there twice", key)
			}
			state[key] = string(record)
			return nil
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	return state
}

// Any revision from a copy's compaction to the end of the log can be rebuilt.
func TestFold_AnyRevisionSinceCompaction(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	base, out := filepath.Join(dir, "full.db"), filepath.Join(dir, "out.db")
	rapid.Check(t, func(t *rapid.T) {
		h := drawHistory(t)
		taken := rapid.Int64Range(1, h.last()).Draw(t, "taken")
		f := h.copyOf(t, base, rapid.Int64Range(1, taken).Draw(t, "compacted"), taken)
		storage, log := memoryStore{}, []Segment(nil)
		for part := range slices.Chunk(h.revisions[taken-1:], 4) {
			s, content := sealed(t, part)
			log, storage[s.Name()] = append(log, s), content
		}
		for _, revision := range []int64{f.Compacted, rapid.Int64Range(f.Compacted, h.last()).Draw(t, "revision")} {
			path := Path{Full: f, Revision: revision}
			path.Segments = slices.DeleteFunc(slices.Clone(log), func(s Segment) bool { return s.First > revision })
			h.copyOf(t, base, f.Compacted, taken) // fold consumed the previous file
			folded, err := (&folding{storage: storage, path: path, base: base}).writeSnapshot(t.Context(), out)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(h.states[revision], stateIn(t, out)); diff != "" {
				t.Errorf("revision %d of a copy of %d to %d: %s", revision, f.Compacted, f.Revision, diff)
			}
			has, err := describeDatabase(out)
			if err != nil || has.Revision != revision || has.Compacted != revision || folded.Keys != len(h.states[revision]) {
				t.Errorf("revision %d became %+v with %d keys (%v)", revision, has, folded.Keys, err)
			}
		}
		if _, err := (&folding{storage: storage, path: Path{Full: f, Revision: f.Compacted - 1}, base: base}).writeSnapshot(t.Context(), out); err == nil {
			t.Errorf("revision %d was restored, although the copy has compacted it", f.Compacted-1)
		}
	})
}

// manyKeys returns a history in which most of the early keys never change.
func manyKeys(t rapid.TB) written {
	h := written{states: map[int64]map[string]string{1: {}}}
	for number := int64(2); number < 60; number++ {
		r, state := Revision{Number: number}, maps.Clone(h.states[number-1])
		switch {
		case number < 20:
			for i := range 100 {
				r.change(t, state, fmt.Sprintf("key/%d/%d", number, i), 0, false)
			}
		case number%3 == 0:
			r.change(t, state, fmt.Sprintf("key/%d/7", number%16+2), 0, true)
		default:
			r.change(t, state, fmt.Sprintf("key/%d/%d", number%16+2, number%5), number, false)
		}
		h.revisions, h.states[number] = append(h.revisions, r), state
	}
	return h
}

// leasesIn returns the lease IDs in a database.
func leasesIn(t *testing.T, path string) map[int64]bool {
	t.Helper()
	known := map[int64]bool{}
	err := datadir.View(path, func(tx *bolt.Tx) error {
		return tx.Bucket([]byte(datadir.LeaseBucket)).ForEach(func(id, _ []byte) error {
			known[int64(binary.BigEndian.Uint64(id))] = true
			return nil
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	return known
}

func TestFold_ReusesMostlyLiveCopy(t *testing.T) {
	t.Parallel()
	dir, h, storage := t.TempDir(), manyKeys(t), memoryStore{}
	base, out := filepath.Join(dir, "full.db"), filepath.Join(dir, "out.db")
	s, content := sealed(t, h.revisions[39:]) // from revision 41 on
	storage[s.Name()] = content
	for _, revision := range []int64{25, 39, 40, 41, 50, h.last()} {
		f := h.copyOf(t, base, 22, 40)
		if sum, err := verifyChecksum(base); err != nil {
			t.Fatalf("the copy has the sum %s: %v", sum, err)
		}
		path := Path{Full: f, Revision: revision}
		if revision > f.Revision {
			path.Segments = []Segment{s}
		}
		if _, err := (&folding{storage: storage, path: path, base: base}).writeSnapshot(t.Context(), out); err != nil {
			t.Fatal(err)
		}
		before, errBefore := os.Stat(base)
		after, errAfter := os.Stat(out)
		if errBefore != nil || errAfter != nil || !os.SameFile(before, after) {
			t.Errorf("revision %d did not reuse the copy's file (%v, %v)", revision, errBefore, errAfter)
		}
		if diff := cmp.Diff(h.states[revision], stateIn(t, out)); diff != "" {
			t.Errorf("revision %d: %s", revision, diff)
		}
		if _, err := verifyChecksum(out); err != nil {
			t.Errorf("revision %d: %v", revision, err)
		}
		known := leasesIn(t, out)
		for key, record := range h.states[revision] {
			if lease := LeaseOf([]byte(record)); lease != 0 && !known[lease] {
				t.Errorf("revision %d: the lease of %s is missing, so the key never expires", revision, key)
			}
		}
	}
}

func TestRebuild_MemberDatabaseHasNoChecksum(t *testing.T) {
	t.Parallel()
	dir, h, storage := t.TempDir(), manyKeys(t), memoryStore{}
	base, out := filepath.Join(dir, "full.db"), filepath.Join(dir, "out.db")
	f := h.copyOf(t, base, 22, 40)
	var err error
	if f.Sum, err = verifyChecksum(base); err != nil {
		t.Fatal(err)
	}
	if err := PushFull(t.Context(), storage, f, base); err != nil {
		t.Fatal(err)
	}
	s, content := sealed(t, h.revisions[39:])
	storage[s.Name()] = content
	path := Path{Full: f, Revision: h.last(), Segments: []Segment{s}}
	for _, bare := range []bool{false, true} {
		var sum *datadir.Sum
		if bare {
			sum = datadir.NewSum()
		}
		folded, err := rebuildDatabase(t.Context(), storage, path, base, out, sum)
		if err != nil {
			t.Fatal(err)
		}
		if has, err := datadir.Digest(out); bare && has != folded.Digest || err != nil {
			t.Errorf("the database has the digest %+v (%v), want %+v", has, err, folded.Digest)
		}
		if _, err := verifyChecksum(out); (err != nil) != bare {
			t.Errorf("bare = %t, but checkSum returned %v", bare, err)
		}
		if diff := cmp.Diff(h.states[h.last()], stateIn(t, out)); diff != "" {
			t.Error(diff)
		}
		if info, err := os.Stat(out); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("others may read the database: %v (%v)", info.Mode(), err)
		}
	}
	storage[s.Name()] = content[1:]
	if _, err := rebuildDatabase(t.Context(), storage, path, base, out, datadir.NewSum()); err == nil {
		t.Error("a damaged segment was accepted")
	}
	delete(storage, f.Name())
	storage[s.Name()] = content
	_, gone := rebuildDatabase(t.Context(), storage, path, base, out, datadir.NewSum())
	if damage, is := errors.AsType[*Damaged](gone); !is || damage.Object != f.Name() {
		t.Errorf("a copy that is gone gives the error %v", gone)
	}
}

func TestFold_RefusesLogThatDiffersFromMembers(t *testing.T) {
	t.Parallel()
	h := written{revisions: []Revision{{Number: 2}, {Number: 3}}}
	members := crc32.New(crc32.MakeTable(crc32.Castagnoli)) // as in etcd's server/storage/mvcc/hash.go
	members.Write([]byte(datadir.KeyBucket))
	for i := range h.revisions {
		r := &h.revisions[i]
		r.change(t, map[string]string{}, "key", 0, false)
		members.Write(append(recordKey(r.Number, 0, false), r.Events[0].Record...))
	}
	for key, same := range map[string]bool{"key": true, "kez": false} {
		logged := Revision{Number: 3}
		logged.change(t, map[string]string{}, key, 0, false)
		s, content := sealed(t, []Revision{logged})
		base := filepath.Join(t.TempDir(), "full.db")
		f := folding{
			storage: memoryStore{s.Name(): content}, base: base,
			path:     Path{Full: h.copyOf(t, base, 1, 2), Segments: []Segment{s}, Revision: 3},
			expected: &Hash{Revision: 3, Compacted: 1, Sum: members.Sum32()},
		}
		folded, err := f.writeSnapshot(t.Context(), base+".out")
		if refused := err != nil && strings.Contains(err.Error(), "differs"); folded.Proven != same || refused == same {
			t.Errorf("with %s in the log: got %+v, %v", key, folded, err)
		}
	}
}

package archive

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"pgregory.net/rapid"

	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/writetime"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// past is a cluster's history, revision by revision. Restores are compared with it.
type past struct {
	revisions []Revision
	// wrote has the real write times. The times in revisions are the archiver's estimates.
	wrote []time.Time
	// named is the revision of the copy that has a name.
	named int64
	work  string
}

// keyspace has the latest record of each live key.
type keyspace map[string]string

func drawPast(t *rapid.T, work string, begin int64, at time.Time) *past {
	p := &past{work: work}
	versions := map[string]int64{}
	for n := range rapid.Int64Range(1, 40).Draw(t, "revisions") {
		r := Revision{Number: begin + n}
		at = at.Add(time.Duration(rapid.IntRange(0, 5).Draw(t, "pause")) * time.Second)
		p.wrote = append(p.wrote, at)
		for range rapid.IntRange(1, 3).Draw(t, "events") {
			key := rapid.SampledFrom([]string{"a", "b", "c", "d", "e"}).Draw(t, "key")
			e := &mvccpb.Event{Kv: &mvccpb.KeyValue{Key: []byte(key), ModRevision: r.Number}}
			if versions[key]++; versions[key] > 1 && rapid.Bool().Draw(t, "deleted") {
				e.Type, versions[key] = mvccpb.Event_DELETE, 0
			}
			e.Kv.Version, e.Kv.Value = versions[key], []byte(fmt.Sprint("value ", r.Number))
			event, err := NewEvent(e)
			if err != nil {
				t.Fatal(err)
			}
			r.Events = append(r.Events, event)
		}
		p.revisions = append(p.revisions, r)
	}
	p.watch(t)
	return p
}

// watch delivers the revisions to an archiver, some late, and polls the cluster every second unless it is down.
func (p *past) watch(t *rapid.T) {
	w := &writetime.Witness{}
	now := p.wrote[0].Add(-time.Second)
	w.Begin(1, p.first()-1, now)
	for i := range p.revisions {
		late := time.Duration(rapid.SampledFrom([]int{0, 0, 0, 7}).Draw(t, "late")) * time.Second
		away := rapid.IntRange(0, 5).Draw(t, "away") == 0
		for end := p.wrote[i].Add(late); now.Before(end); {
			if now = now.Add(time.Second); !away {
				w.Observe(writetime.Reading{Cluster: 1, Revision: p.by(now), Began: now, Ended: now})
			}
		}
		r := &p.revisions[i]
		r.After, r.Time = w.BoundWriteTime(r.Number, now)
	}
}

func (p *past) first() int64 { return p.revisions[0].Number }

func (p *past) last() int64 { return p.revisions[len(p.revisions)-1].Number }

func (p *past) at(revision int64) Revision { return p.revisions[revision-p.first()] }

// by is the newest revision at a time; the one before the first when there was none.
func (p *past) by(t time.Time) int64 {
	newest := p.first() - 1
	for i, at := range p.wrote {
		if !at.After(t) {
			newest = p.revisions[i].Number
		}
	}
	return newest
}

// state is what the cluster held at a revision.
func (p *past) state(revision int64) keyspace {
	held := keyspace{}
	for _, r := range p.revisions {
		for _, e := range r.Events {
			if key := string(keyOf(e.Record)); r.Number > revision {
				break
			} else if e.Deleted {
				delete(held, key)
			} else {
				held[key] = string(e.Record)
			}
		}
	}
	return held
}

// copyAt writes a member's database at a revision, with the given compaction.
func (p *past) copyAt(t *rapid.T, revision, compacted int64) (Full, string) {
	path := filepath.Join(p.work, "member.db")
	d, err := newDatabase(path)
	if err != nil {
		t.Fatal(err)
	}
	defer d.discard()
	note := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, bucket := range []string{datadir.KeyBucket, datadir.MetaBucket, datadir.LeaseBucket} {
		note(d.ensureBucket(bucket))
	}
	kept := p.state(compacted)
	for _, r := range p.revisions {
		for i, e := range r.Events {
			live := kept[string(keyOf(e.Record))] == string(e.Record) && !e.Deleted
			if r.Number <= revision && (r.Number > compacted || live) {
				note(d.put(datadir.KeyBucket, recordKey(r.Number, i, e.Deleted), e.Record))
			}
		}
	}
	mark := binary.BigEndian.AppendUint64(nil, uint64(compacted))
	for _, name := range []string{datadir.ScheduledCompact, datadir.FinishedCompact} {
		note(d.put(datadir.MetaBucket, []byte(name), append(mark, recordKey(0, 0, false)[8:]...)))
	}
	note(d.finishSnapshot())
	f, err := describeDatabase(path)
	note(err)
	f.Sum, err = verifyChecksum(path)
	note(err)
	f.Taken, f.Etcd = p.at(revision).Time, "3.6.17"
	return f, path
}

// restoredKeys returns the live keys in a snapshot.
func restoredKeys(t *rapid.T, path string) keyspace {
	held := keyspace{}
	if err := RevisionsAfter(path, 0, func(r Revision) error {
		for _, e := range r.Events {
			if e.Deleted {
				delete(held, string(keyOf(e.Record)))
			} else {
				held[string(keyOf(e.Record))] = string(e.Record)
			}
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	return held
}

// archive stores the past as an archiver does: a full copy first, then the log, with further copies in between.
func (p *past) archive(t *rapid.T, storage store.Store) {
	note := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	from := rapid.Int64Range(p.first(), p.last()).Draw(t, "begins with")
	copies := append([]int64{from}, rapid.SliceOfN(rapid.Int64Range(from, p.last()), 0, 2).Draw(t, "copies")...)
	for _, revision := range copies {
		f, path := p.copyAt(t, revision, rapid.Int64Range(p.first()-1, revision).Draw(t, "compacted"))
		note(PushFull(t.Context(), storage, f, path))
		if p.named = revision; revision == copies[len(copies)-1] {
			note(WriteNamedBackup(t.Context(), storage, NamedBackup{Name: "before-upgrade", Full: f.Name(), Revision: revision, Time: f.Taken}))
		}
	}
	for first := from + 1; first <= p.last(); {
		last := min(p.last(), first+rapid.Int64Range(0, 8).Draw(t, "segment"))
		s, content := sealed(t, p.revisions[first-p.first():last-p.first()+1])
		note(storage.Create(t.Context(), s.Name(), bytes.NewReader(content)))
		first = last + 1
	}
	if rapid.Bool().Draw(t, "told that it is complete") {
		at := p.at(p.last()).Time.Add(time.Minute)
		note(storage.Create(t.Context(), logname.Mark(logname.HeadDir, p.last(), at), strings.NewReader("complete\n")))
	}
	if rapid.Bool().Draw(t, "next copy") {
		_, err := BuildNextCopy(t.Context(), storage, KeyChecks{}, p.work, nil, false)
		if err != nil && !errors.Is(err, ErrNothingNew) {
			t.Fatal(err)
		}
	}
}

// damage deletes, truncates, corrupts or duplicates a random object.
func damage(t *rapid.T, storage memoryStore) string {
	name := rapid.SampledFrom(slices.Sorted(maps.Keys(storage))).Draw(t, "object")
	content := bytes.Clone(storage[name])
	how := rapid.SampledFrom([]string{"deleted", "cut", "changed", "doubled"}).Draw(t, "how")
	at := rapid.IntRange(0, max(0, len(content)-1)).Draw(t, "at")
	switch {
	case how == "deleted":
		delete(storage, name)
	case how == "cut":
		storage[name] = content[:at]
	case how == "changed" && len(content) > 0:
		content[at] ^= 1 << rapid.IntRange(0, 7).Draw(t, "bit")
		storage[name] = content
	case how == "doubled":
		storage[name+" (1)"] = content
	}
	return how
}

// workplace returns a directory, in memory if possible: many small databases are written.
func workplace(t interface{ Cleanup(func()) }) string {
	root := "/dev/shm"
	if _, err := os.Stat(root); err != nil {
		root = ""
	}
	dir, err := os.MkdirTemp(root, "past")
	if err != nil {
		panic(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

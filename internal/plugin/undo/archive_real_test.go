//go:build integration

package undo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/archiver"
	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

func newStore(t *testing.T) store.Store {
	t.Helper()
	storage, err := store.NewDirectory(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return storage
}

func (w *world) readFrom(t *testing.T, storage store.Store) *world {
	w = w.in(t)
	w.Archive = func(ctx context.Context, q query.Request, out io.Writer) error {
		return archive.Answer(ctx, storage, q, t.TempDir(), out)
	}
	return w
}

// archiving runs an archiver while the writes happen, until it has stored them.
func (w *world) archiving(t *testing.T, storage store.Store, writes func()) {
	t.Helper()
	a, err := archiver.New(archiver.Options{
		Client: w.client, Metrics: []string{w.server.URL() + "/metrics"}, Store: storage, Work: t.TempDir(),
		Interval: time.Millisecond, Buffer: 1 << 30, Log: slog.New(slog.DiscardHandler),
	})
	w.must(err)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- a.Run(ctx) }()
	defer func() {
		stop()
		w.must(<-ended)
	}()
	caughtUp := func() {
		now, err := w.probe(ctx, under("/"), 0)
		w.must(err)
		etcdtest.Until(t, "the archive has all writes", func() bool {
			s := a.State()
			lineages, err := archive.Lineages(ctx, storage)
			return err == nil && len(lineages) > 0 && lineages[len(lineages)-1].Cluster == now.ClusterId && s.Revision >= now.Revision
		})
	}
	caughtUp()
	writes()
	caughtUp()
}

func TestArchive_MatchesEtcd(t *testing.T) {
	t.Parallel()
	storage := newStore(t)
	w := newWorld(t, scope.EtcdMinor()).readFrom(t, storage)
	lease := w.grant()
	write := func(round string) {
		w.fill("/app/", 2*firstPage, firstPage, round)
		w.put("/app/\xff\x00"+round, "", clientv3.WithLease(lease))
		w.do(clientv3.OpDelete("/app/00003"), clientv3.OpPut("/app0", round), clientv3.OpPut("/app/00004", "x"))
		w.deletePrefix("/app/0001")
	}
	write("in the full copy")
	logged := w.put("/other", "") + 1
	w.archiving(t, storage, func() { write("in the log") })
	last := int64(0)
	w.archiving(t, storage, func() { last = w.deletePrefix("/app/") })
	entries := w.history("/app/", Target{})
	for _, e := range entries {
		if timed := !e.Change.Time.IsZero(); timed != (e.Change.Revision >= logged) {
			t.Errorf("revision %d has the time %v, and the log begins at %d", e.Change.Revision, e.Change.Time, logged)
		}
	}
	if diff := cmp.Diff(lines(w.in(t).history("/app/", Target{})), lines(entries)); diff != "" {
		t.Errorf("the history (-etcd +archive):\n%s", diff)
	}
	states := map[int64]map[string]held{}
	for revision := int64(1); revision < last; revision++ {
		states[revision] = w.keys("/app/", revision)
	}

	w.compactAfterFirstPage(last) // the first plan starts in etcd, and must change to the archive
	for revision := last - 1; revision > 0; revision-- {
		r := back("/app/", revision)
		r.DeleteNew, r.Leases = true, TakeLeases
		p := w.plan(r)
		if p.Past.Lineage == "" {
			t.Fatalf("revision %d does not come from the archive", revision)
		}
		w.apply(p)
		w.holds("/app/", states[revision])
	}
}

func TestArchive_Times(t *testing.T) {
	t.Parallel()
	storage := newStore(t)
	w := newWorld(t, scope.EtcdMinor()).readFrom(t, storage)
	at := func(t time.Time) Request { return Request{Keys: under("/app/"), To: Target{Time: t}} }
	tooEarly := time.Now().Add(-time.Hour)
	var good, bad int64
	w.archiving(t, storage, func() { good = w.put("/app/a", "good") })
	between := time.Now()
	if p := w.plan(at(between)); p.Past != (State{Revision: good}) {
		t.Errorf("without a later write, the time is %+v, want revision %d", p.Past, good)
	}
	bad = w.put("/app/a", "bad")
	w.refuses(at(between), "does not reach", fmt.Sprint("--revision ", good))
	w.refuses(at(tooEarly), "the archive begins after it")

	// The test chooses the recorded times, because those of a real archiver depend on the machine's load.
	lineages, err := archive.Lineages(t.Context(), storage)
	w.must(err)
	upload := func(r archive.Revision) {
		writer, err := archive.NewSegmentWriter()
		w.must(err)
		w.must(writer.AddRevision(r))
		segment, content, err := writer.Seal()
		w.must(err)
		w.must(storage.Create(t.Context(), lineages[0].ID+"/"+segment.Name(), strings.NewReader(string(content))))
	}
	written := between.Add(10 * time.Millisecond)
	w.ArchiveLag = time.Minute
	w.Progress = func(stage Stage, _, _ int64) {
		if stage == Waiting {
			upload(archive.Revision{Number: bad, Time: written})
		}
	}
	w.apply(w.plan(at(between)))
	w.holds("/app/", map[string]held{"/app/a": {"good", 0}})

	upload(archive.Revision{Number: bad + 1, After: written, Time: written.Add(time.Minute)})
	w.refuses(at(written.Add(10*time.Millisecond)), "were not recorded", fmt.Sprint("revision ", bad), fmt.Sprint("revision ", bad+1))
}

func TestArchive_HolesAndOtherHistories(t *testing.T) {
	t.Parallel()
	storage := newStore(t)
	w := newWorld(t, scope.EtcdMinor()).readFrom(t, storage)
	var before int64
	w.archiving(t, storage, func() { before = w.put("/app/a", "first cluster") })
	lost := w.put("/app/a", "never archived")
	after := w.put("/app/a", "after the hole")
	w.compact(after)
	w.archiving(t, storage, func() { w.compact(w.put("/app/a", "last")) })
	w.refuses(back("/app/", lost), "missing", fmt.Sprint("revision ", before), fmt.Sprint("revision ", after))
	if entries := w.history("/app/", Target{}); len(entries) != 3 || entries[1].Gap == nil || entries[1].Gap.Span != (query.Span{First: lost, Last: after}) {
		t.Errorf("the history hides the hole: %q", lines(entries))
	}

	second := newWorld(t, scope.EtcdMinor()).readFrom(t, storage)
	second.archiving(t, storage, func() { second.compact(second.fill("/app/", int(before), 1, "second cluster")) })
	lineages, err := archive.Lineages(t.Context(), storage)
	w.must(err)
	r := back("/app/", before)
	second.refuses(r, "--lineage", lineages[0].ID, lineages[1].ID)
	second.compact(second.fill("/app/", int(after), 1, "not archived"))
	second.refuses(back("/app/", after), "another lineage", "--lineage "+lineages[0].ID)
	r.To.Lineage, r.DeleteNew = lineages[0].ID, true
	second.apply(second.plan(r))
	second.holds("/app/", map[string]held{"/app/a": {"first cluster", 0}})
	if got, want := lines(second.history("/app/", Target{Lineage: lineages[0].ID})), lines(w.history("/app/", Target{})); !cmp.Equal(got, want) {
		t.Errorf("the other history is %q, want %q", got, want)
	}
}

func TestArchive_BadAnswerIsNoPlan(t *testing.T) {
	t.Parallel()
	w := newWorld(t, scope.EtcdMinor())
	w.compact(w.fill("/app/", 3, 1, "v"))
	key := func(name string) query.Message { return query.Message{Key: &query.Key{Key: []byte(name)}} }
	for want, answer := range map[string][]query.Message{
		"incomplete":         {key("/app/00000"), {Progress: &query.Progress{Done: 1}}},
		"outside the prefix": {key("/other"), {End: true}},
		"out of order":       {key("/app/b"), key("/app/a"), {End: true}},
	} {
		w.Archive = func(_ context.Context, q query.Request, out io.Writer) error {
			messages := answer
			if q.Kind == query.KindFind {
				messages = []query.Message{{Found: &query.Found{Lineage: "l", Own: true, Revision: 2}}, {End: true}}
			}
			to := query.NewWriter(out)
			for _, m := range messages {
				if err := to.Send(m); err != nil {
					return err
				}
			}
			return nil
		}
		w.refuses(Request{Keys: under("/app/"), To: Target{Revision: 2}, DeleteNew: true}, want)
	}
}

func TestArchive_RevertStaysInItsPrefix(t *testing.T) {
	t.Parallel()
	w := newWorld(t, scope.EtcdMinor())
	created := w.put("/other", "v")
	w.compact(created)
	own := query.History{Lineage: "l", Own: true}
	w.Archive = func(_ context.Context, q query.Request, out io.Writer) error {
		answers := map[query.Kind]query.Message{
			query.KindLog:    {Log: &query.Log{History: own, Spans: []query.Span{{First: created, Last: created}}}},
			query.KindFind:   {Found: &query.Found{History: own, Revision: created - 1}},
			query.KindState:  {Progress: &query.Progress{}},
			query.KindWrites: {Key: &query.Key{Key: []byte("/other"), ModRevision: created, Version: 1}},
		}
		to := query.NewWriter(out)
		return errors.Join(to.Send(answers[q.Kind]), to.Send(query.Message{End: true}))
	}
	w.refuses(revert("/app/", created, created), "outside the prefix")
}

func TestArchive_Revert(t *testing.T) {
	t.Parallel()
	storage := newStore(t)
	w := newWorld(t, scope.EtcdMinor()).readFrom(t, storage)
	var first, last int64
	w.archiving(t, storage, func() {
		w.fill("/app/", 30, 30, "old")
		first = w.deletePrefix("/app/0000")
		w.put("/app/00029", "between")
		last = w.deletePrefix("/app/")
		w.put("/app/00001", "later")
		w.deletePrefix("/app/00001")
	})
	want := w.keys("/app/", first-1)
	want["/app/00029"], want["/app/00002"] = held{Value: "between"}, held{Value: "in a gap"}
	delete(want, "/app/00001")
	gap := w.put("/app/00002", "in a gap")
	w.compact(gap)
	r := revert("/app/", first, last)
	r.OnlyDeletions = true
	w.in(t).refuses(r, "compacted", "no EtcdArchive")
	w.refuses(revert("/app/", first, gap), "no longer available", fmt.Sprint("--revision ", first-1))
	w.apply(w.previews(r, "from the archive", "Conflict: leaving 2 keys", "no longer available"))
	w.holds("/app/", want)
}

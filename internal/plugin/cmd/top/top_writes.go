package top

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/plugin/access"
	"github.com/quorate/quorate/internal/plugin/undo"
	"github.com/quorate/quorate/internal/plugin/view"
)

const (
	// firstRevisions, mostRevisions, mostWrites and mostBytes bound the history that is read. etcd loads all that a watch
	// asks for into memory, so the amount grows in steps, and only while the revisions are small.
	firstRevisions = 8
	mostRevisions  = 2000
	mostWrites     = 50_000
	mostBytes      = 16 << 20
	// progressPoll is how often a watch asks whether it has everything.
	progressPoll = 200 * time.Millisecond
	// hotKeys is how many single keys are shown.
	hotKeys = 5
)

// tally counts puts and deletes.
type tally struct{ writes, bytes int64 }

func (t tally) plus(bytes int) tally { return tally{t.writes + 1, t.bytes + int64(bytes)} }

// writes are the changes in the latest revisions. They are read from the history, so they are also known while a
// NOSPACE alarm stops all writes.
type writes struct {
	revisions int64
	// read counts all changes, and shown only those under --prefix.
	read, shown    tally
	prefixes, keys map[string]tally
}

// recentWrites reads as many of the latest revisions as is harmless.
func recentWrites(ctx context.Context, etcd *clientv3.Client, o topOptions) (writes, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*access.RequestTimeout)
	defer cancel()
	var last writes
	for wanted := int64(firstRevisions); ; {
		latest, err := etcd.Get(ctx, "health", clientv3.WithCountOnly(), clientv3.WithSerializable())
		if err != nil {
			return last, access.ExplainAuth(err)
		}
		head := latest.Header.Revision
		w, err := writesBetween(ctx, etcd, o, max(1, head-wanted+1), head)
		if err != nil {
			return last, access.ExplainAuth(err)
		}
		next := min(16*wanted, mostRevisions,
			wanted*mostBytes/max(1, w.read.bytes), wanted*mostWrites/max(1, w.read.writes))
		if w.revisions < wanted || next < 2*wanted {
			return w, nil
		}
		last, wanted = w, next
	}
}

// writesBetween counts the changes of these revisions, as far as they are not compacted.
func writesBetween(ctx context.Context, etcd clientv3.Watcher, o topOptions, first, last int64) (writes, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	w := writes{revisions: last - first + 1, prefixes: map[string]tally{}, keys: map[string]tally{}}
	changes := etcd.Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(first))
	for {
		select {
		case <-time.After(progressPoll): // the last revision may have no event, for example after a restore
			if err := etcd.RequestProgress(ctx); err != nil {
				return w, err
			}
		case r, open := <-changes:
			switch {
			case r.CompactRevision > last:
				return writes{}, nil
			case r.CompactRevision > 0:
				return writesBetween(ctx, etcd, o, r.CompactRevision, last)
			case !open || r.Err() != nil:
				return w, cmp.Or(r.Err(), ctx.Err(), errors.New("etcd closed the watch"))
			case w.count(r.Events, o, last), r.IsProgressNotify() && r.Header.Revision >= last:
				return w, nil
			}
		}
	}
}

// count adds the events up to the last revision, and reports whether that was reached.
func (w *writes) count(events []*clientv3.Event, o topOptions, last int64) bool {
	for _, e := range events {
		key, size := string(e.Kv.Key), len(e.Kv.Key)+len(e.Kv.Value)
		if e.Kv.ModRevision > last {
			return true
		}
		w.read = w.read.plus(size)
		if strings.HasPrefix(key, o.prefix) {
			prefix := parentOf(key, o)
			w.shown, w.keys[key] = w.shown.plus(size), w.keys[key].plus(size)
			w.prefixes[prefix] = w.prefixes[prefix].plus(size)
		}
	}
	return len(events) > 0 && events[len(events)-1].Kv.ModRevision == last
}

// parentOf is prefixOf, but groups a key that has too few parts with its siblings.
func parentOf(key string, o topOptions) string {
	prefix := prefixOf(key, o.prefix, o.depth)
	return cmp.Or(prefix[:strings.LastIndex(prefix, "/")+1], prefix)
}

// writeWrites shows the prefixes and the keys that are written most.
func writeWrites(out io.Writer, w writes, rows int) {
	if w.shown.writes == 0 {
		return
	}
	fmt.Fprintf(out, "\nWritten most in the last %d revisions:\n", w.revisions)
	table := newTable(out)
	section := func(title string, tallies map[string]tally, rows int) {
		// The larger of its two shares ranks an entry, so that neither many small writes nor a few large ones hide.
		weight := func(name string) int64 {
			return max(tallies[name].writes*w.shown.bytes, tallies[name].bytes*w.shown.writes)
		}
		names := slices.SortedFunc(maps.Keys(tallies), func(a, b string) int {
			return cmp.Or(cmp.Compare(weight(b), weight(a)), cmp.Compare(a, b))
		})
		fmt.Fprintln(table, title+"\tWRITES\t\tBYTES\t")
		for _, name := range names[:min(rows, len(names))] {
			t := tallies[name]
			fmt.Fprintf(table, "%s\t%d\t%d %%\t%s\t%d %%\n", shortened(undo.Quote([]byte(name))), t.writes,
				100*t.writes/w.shown.writes, view.Bytes(t.bytes), 100*t.bytes/max(1, w.shown.bytes))
		}
	}
	section("WRITTEN PREFIX", w.prefixes, min(rows, hotKeys))
	section("WRITTEN KEY", w.keys, min(rows, hotKeys))
	_ = table.Flush() // the terminal is gone
}

// shortened makes an escaped key fit into a table. It keeps the end, where similar keys usually differ.
func shortened(key string) string {
	const head, tail = 56, 24
	if runes := []rune(key); len(runes) > head+tail {
		return string(runes[:head]) + "..." + string(runes[len(runes)-tail+len("..."):])
	}
	return key
}

package archive

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// sendState sends the keys of a range as they were at a revision. It sends none before all objects have been verified.
func (a answer) sendState(ctx context.Context, work string) error {
	l, err := a.selectLineage()
	if err != nil {
		return err
	}
	p, err := findIn(ctx, a.all, Target{Lineage: l.ID, Revision: a.Revision})
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp(work, "read-")
	if err != nil {
		return fmt.Errorf("create a working directory: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }() // a leftover only wastes space
	return p.tryPaths(ctx, l.storage, func(path Path) error {
		full, err := l.storage.List(ctx, path.Full.Name(), nil)
		if err != nil {
			return err
		}
		total := segmentBytes(path.Segments)
		for _, object := range full {
			total += object.Size
		}
		e := &excerpt{keys: a.Keys, path: path, seen: map[string]bool{}}
		return e.readKeys(ctx, trackProgress(l.storage, total, a.to), dir, a.to)
	})
}

// excerpt finds the last record of each key in a range. Like a restore, it reads from newest to oldest, but it builds
// no database. Only the keys are in memory, as they are in etcd.
type excerpt struct {
	keys query.Range
	path Path
	seen map[string]bool
	live []liveRecord
	// spool has the live records of the log, and spooled is its size.
	spool   *os.File
	spooled int64
}

// liveRecord is a record in the mapped full copy or, if that is nil, in the spool.
type liveRecord struct {
	key            string
	record         []byte
	offset, length int64
}

func (e *excerpt) readKeys(ctx context.Context, storage store.Store, dir string, to *query.Writer) (err error) {
	if err := e.path.checkNotCompacted(); err != nil {
		return err
	}
	if e.spool, err = createPrivateFile(filepath.Join(dir, "log")); err != nil {
		return err
	}
	defer func() { _ = e.spool.Close() }() // it is deleted next
	base := filepath.Join(dir, "full.db")
	err = whileFetching(ctx,
		func(ctx context.Context) error { return fetchFull(ctx, storage, e.path.Full, base, false) },
		func(ctx context.Context) error { return e.path.readBackward(ctx, storage, dir, nil, e.takeLog) })
	if err != nil {
		return err
	}
	return datadir.ViewAll(base, func(tx *bolt.Tx) error {
		e.takeFull(tx.Bucket([]byte(datadir.KeyBucket)).Cursor())
		return e.sendKeys(ctx, to)
	})
}

// isLive reports whether a record is the state of a key in the range. Records must arrive newest first.
func (e *excerpt) isLive(record []byte, deleted bool) (key string, live bool) {
	b := keyOf(record)
	if !e.keys.Contains(b) || e.seen[string(b)] {
		return "", false
	}
	key = string(b)
	e.seen[key] = true
	return key, !deleted
}

func (e *excerpt) takeLog(events []loggedEvent) error {
	var records []byte
	for _, event := range slices.Backward(events) {
		if key, live := e.isLive(event.Record, event.Deleted); live {
			e.live = append(e.live, liveRecord{key: key, offset: e.spooled, length: int64(len(event.Record))})
			e.spooled += int64(len(event.Record))
			records = append(records, event.Record...)
		}
	}
	_, err := e.spool.Write(records)
	return err
}

func (e *excerpt) takeFull(cursor *bolt.Cursor) {
	for id, record := cursor.Last(); id != nil; id, record = cursor.Prev() {
		if datadir.RevisionOf(id) > e.path.Revision {
			continue
		}
		if key, live := e.isLive(record, len(id) == tombstoneBytes); live {
			e.live = append(e.live, liveRecord{key: key, record: record})
		}
	}
}

func (e *excerpt) sendKeys(ctx context.Context, to *query.Writer) error {
	slices.SortFunc(e.live, func(a, b liveRecord) int { return strings.Compare(a.key, b.key) })
	for _, r := range e.live {
		if err := ctx.Err(); err != nil {
			return err
		}
		if r.record == nil {
			r.record = make([]byte, r.length)
			if _, err := e.spool.ReadAt(r.record, r.offset); err != nil {
				return err
			}
		}
		value, _ := findField(r.record, keyValueField)
		key := query.Key{Key: keyOf(r.record), Value: value, Lease: LeaseOf(r.record)}
		if err := to.Send(query.Message{Key: &key}); err != nil {
			return err
		}
	}
	return nil
}

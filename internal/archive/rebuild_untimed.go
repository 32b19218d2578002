package archive

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/archive/store"
)

const (
	// untimedTimeout bounds the time that a listing spends on reading segments, and untimedReaders its parallel requests.
	untimedTimeout = 15 * time.Second
	untimedReaders = 16
)

// findUntimed returns the stretches whose times a restore refuses, in order. It reads the start of each segment, newest
// first, until the context expires. Unchecked is the end of the newest segment that was not read; zero if all were.
// It also notes the segments that are locked.
func (idx *LineageIndex) findUntimed(ctx context.Context, storage store.Store) (all []Stretch, unchecked time.Time) {
	var mu sync.Mutex
	var group sync.WaitGroup
	readers := make(chan struct{}, untimedReaders)
	for _, s := range slices.Backward(idx.Segments) {
		readers <- struct{}{}
		group.Go(func() {
			defer func() { <-readers }()
			found, err := readTimes(ctx, storage, s)
			mu.Lock()
			defer mu.Unlock()
			if errors.Is(err, ErrNoKey) {
				idx.Locked = append(idx.Locked, s.Name())
			} else if err != nil && s.Until.After(unchecked) {
				unchecked = s.Until
			}
			all = append(all, slices.DeleteFunc(found, func(u Stretch) bool { return u.Came })...)
		})
	}
	group.Wait()
	slices.SortFunc(all, func(a, b Stretch) int { return a.After.Compare(b.After) })
	var joined []Stretch
	for _, u := range all {
		n := len(joined) - 1
		if n < 0 || !u.After.Before(joined[n].By) {
			joined = append(joined, u)
			continue
		}
		joined[n].First, joined[n].Last = min(joined[n].First, u.First), max(joined[n].Last, u.Last)
		if u.By.After(joined[n].By) {
			joined[n].By = u.By
		}
	}
	return joined, unchecked
}

// readTimes reads only the frame with which a segment begins.
func readTimes(ctx context.Context, storage store.Store, s Segment) ([]Stretch, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	object, err := openObject(ctx, storage, s.Name())
	if err != nil {
		return nil, err
	}
	defer func() { _ = object.Close() }() // the rest is not needed
	head := make([]byte, frameHead)
	if _, err := io.ReadFull(object, head); err != nil || binary.LittleEndian.Uint32(head) != timesMagic {
		return nil, err
	}
	frame, err := io.ReadAll(io.LimitReader(object, min(int64(binary.LittleEndian.Uint32(head[4:])), mergedBytes)))
	if err != nil {
		return nil, err
	}
	return timesOf(append(head, frame...), s)
}

// splitStretches takes the untimed stretches out of those in which any time can be restored.
func splitStretches(l *contents.Lineage, untimed []Stretch) {
	var timed []contents.Stretch
	keep := func(s contents.Stretch) {
		if !s.To.Time.Before(s.From.Time) {
			timed = append(timed, s)
		}
	}
	for _, rest := range l.Stretches {
		for _, u := range untimed {
			if u.Last <= rest.From.Revision || u.First > rest.To.Revision {
				continue
			}
			before := contents.State{Time: u.After.UTC().Truncate(time.Second), Revision: max(u.First-1, rest.From.Revision)}
			after := contents.State{Time: firstSecond(u.By), Revision: min(u.Last, rest.To.Revision)}
			keep(contents.Stretch{From: rest.From, To: before})
			l.Untimed = append(l.Untimed, contents.Stretch{From: before, To: after})
			rest.From = after
		}
		keep(rest)
	}
	l.Stretches = timed
}

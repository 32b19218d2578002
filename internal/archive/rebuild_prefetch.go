package archive

import (
	"context"

	"golang.org/x/sync/semaphore"

	"github.com/quorate/quorate/internal/archive/store"
)

const (
	// ParallelReads is how many segments are downloaded at the same time, to hide the latency of requests. At 15 ms for
	// each, that stays below the 5,500 reads a second that S3 allows for a prefix.
	ParallelReads = 64
	// aheadBytes bounds the downloaded segments that wait in memory, where they are still compressed.
	aheadBytes = 16 << 20
)

// prefetcher downloads segments before they are needed.
type prefetcher struct {
	coming chan chan fetched
	room   *semaphore.Weighted
}

// fetched is the content of a segment, or why there is none.
type fetched struct {
	content []byte
	err     error
	weight  int64
}

// readAhead starts downloading segments, which next returns in order. Calling stop cancels the rest.
func readAhead(ctx context.Context, storage store.Store, segments []Segment) (_ prefetcher, stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	a := prefetcher{coming: make(chan chan fetched, ParallelReads-1), room: semaphore.NewWeighted(aheadBytes)}
	go func() {
		defer close(a.coming)
		for _, s := range segments {
			one, weight := make(chan fetched, 1), min(s.Size, aheadBytes)
			if a.room.Acquire(ctx, weight) != nil {
				return
			}
			select {
			case <-ctx.Done():
				return
			case a.coming <- one:
				go func() {
					content, err := fetchSegment(ctx, storage, s)
					one <- fetched{content, err, weight}
				}()
			}
		}
	}()
	return a, cancel
}

// next waits for the next segment.
func (a prefetcher) next(ctx context.Context) ([]byte, error) {
	select {
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	case one, more := <-a.coming:
		if !more {
			return nil, context.Canceled
		}
		f := <-one
		a.room.Release(f.weight)
		return f.content, f.err
	}
}

// readSegments is like ReadSegment for many, in order. It asks for the visitor of each by its index.
func readSegments(ctx context.Context, storage store.Store, segments []Segment, visitor func(int) Visitor) error {
	early, stop := readAhead(ctx, storage, segments)
	defer stop()
	zip := newDecoder()
	defer zip.Close()
	for i, s := range segments {
		content, err := early.next(ctx)
		if err == nil {
			err = visitSegment(zip, content, s, visitor(i))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

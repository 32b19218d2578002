package archive

import (
	"context"

	"github.com/quorate/quorate/internal/archive/store"
)

// readersAhead is how many segments are brought at the same time: a store far away takes its time for each.
const readersAhead = 4

// ahead are the contents of segments, which are read before they are asked for.
type ahead struct {
	coming chan chan fetched
}

// fetched is the content of a segment, or why there is none.
type fetched struct {
	content []byte
	err     error
}

// readAhead begins to read segments. They are asked for in this order. Stop gives up what is left.
func readAhead(ctx context.Context, storage store.Store, segments []Segment) (_ ahead, stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	a := ahead{coming: make(chan chan fetched, readersAhead-1)}
	go func() {
		defer close(a.coming)
		for _, s := range segments {
			one := make(chan fetched, 1)
			select {
			case <-ctx.Done():
				return
			case a.coming <- one:
				go func() {
					content, err := fetchSegment(ctx, storage, s)
					one <- fetched{content, err}
				}()
			}
		}
	}()
	return a, cancel
}

// next waits for the next segment.
func (a ahead) next(ctx context.Context) ([]byte, error) {
	select {
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	case one, more := <-a.coming:
		if !more {
			return nil, context.Canceled
		}
		f := <-one
		return f.content, f.err
	}
}

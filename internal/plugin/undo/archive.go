package undo

import (
	"cmp"
	"context"
	"errors"
	"io"

	"github.com/quorate/quorate/internal/archive/query"
)

// ask sends a request to the archive, and streams the parts of the answer that pick selects.
func ask[T any](ctx context.Context, c *Cluster, q query.Request, pick func(query.Message) *T) stream[T] {
	return func(each func(T) error) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		in, out := io.Pipe()
		ended := make(chan error, 1)
		go func() {
			ended <- c.Archive(ctx, q, out)
			_ = out.Close() // it returns no error
		}()
		err := query.Read(in, func(m query.Message) error {
			if m.Progress != nil {
				c.Progress(Reading, m.Progress.Done, m.Progress.Total)
			}
			if value := pick(m); value != nil {
				return each(*value)
			}
			return nil
		})
		cancel()
		_ = in.Close() // as above
		cause := <-ended
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return cmp.Or(cause, err)
		}
		return err
	}
}

// askOne is ask for an answer with one part.
func askOne[T any](ctx context.Context, c *Cluster, q query.Request, pick func(query.Message) *T) (T, error) {
	var answer T
	err := ask(ctx, c, q, pick)(func(value T) error {
		answer = value
		return nil
	})
	return answer, err
}

// keysOf streams the keys of a state in order, from etcd or from the archive.
func (c *Cluster) keysOf(ctx context.Context, keys query.Range, s State) stream[query.Key] {
	if s.Lineage == "" {
		return c.keysAt(ctx, keys, s.Revision)
	}
	q := query.Request{Kind: query.KindState, Lineage: s.Lineage, Keys: keys, Revision: s.Revision}
	return ask(ctx, c, q, func(m query.Message) *query.Key { return m.Key })
}

func (c *Cluster) changesInArchive(
	ctx context.Context, keys query.Range, lineage string, s query.Span,
) stream[query.Change] {
	q := query.Request{Kind: query.KindChanges, Lineage: lineage, Keys: keys, Span: s}
	return ask(ctx, c, q, func(m query.Message) *query.Change { return m.Change })
}

// continues reports whether the running cluster, which is now at a revision, continues a history of the archive. One
// that is behind it was rolled back, so equal revisions can have different contents.
func continues(h query.History, revision int64) bool { return h.Own && h.Newest <= revision }

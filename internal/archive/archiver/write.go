package archiver

import (
	"bytes"
	"context"
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
)

// segmentBytes is the uncompressed size at which a segment is closed early.
const segmentBytes = 8 << 20

// write adds a revision to the open segment.
func (a *Archiver) write(ctx context.Context, r archive.Revision) (err error) {
	if a.open == nil {
		if a.open, err = archive.NewSegmentWriter(); err != nil {
			return err
		}
		a.begun = time.Now()
	}
	if a.hash != nil {
		if err := a.open.AddHash(*a.hash); err != nil {
			return err
		}
		a.hash = nil
	}
	if err := a.leases.write(ctx, a.open, r); err != nil {
		return err
	}
	a.last = r
	a.report(func(s *report.State) { s.Received = r.Number })
	if a.open.Size() >= segmentBytes {
		return a.seal(ctx)
	}
	return nil
}

// write adds a revision to a segment, after the leases that it uses.
func (l *leases) write(ctx context.Context, w *archive.SegmentWriter, r archive.Revision) error {
	for _, e := range r.Events {
		if lease := archive.LeaseOf(e.Record); lease != 0 {
			if err := w.AddLease(lease, l.granted(ctx, lease)); err != nil {
				return err
			}
		}
	}
	return w.AddRevision(r)
}

// seal closes the open segment, if there is one, and queues it for upload.
func (a *Archiver) seal(ctx context.Context) error {
	if a.open == nil {
		return nil
	}
	w := a.open
	a.open = nil
	if err := a.leases.writeLate(w); err != nil {
		return err
	}
	segment, err := a.enqueue(ctx, a.lineage.ID, w)
	if err == nil {
		a.lastSegment = segment
	}
	return err
}

// enqueue queues a segment for upload.
func (a *Archiver) enqueue(ctx context.Context, lineage string, w *archive.SegmentWriter) (archive.Segment, error) {
	segment, content, err := w.Seal()
	if err != nil {
		return segment, err
	}
	if err := a.outbox.local.Create(ctx, lineage+"/"+segment.Name(), bytes.NewReader(content)); err != nil {
		return segment, err
	}
	a.outbox.wake()
	return segment, nil
}

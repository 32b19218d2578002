package archive

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/klauspost/compress/s2"

	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// chunkBytes is how many raw bytes of events are in memory. A segment that was not merged usually fits.
const chunkBytes = 9 << 20

// loggedEvent is an event of the log, with its position.
type loggedEvent struct {
	Event
	revision int64
	number   int
}

// readBackward passes on the events in chunks, from the newest chunk to the oldest. A chunk is valid only during the
// call. The directory is used for a temporary file.
func (p Path) readBackward(
	ctx context.Context, storage store.Store, dir string, lease func(id, seconds int64), each func([]loggedEvent) error,
) error {
	file, err := os.CreateTemp(dir, "events-")
	if err != nil {
		return fmt.Errorf("read the log: %w", err)
	}
	defer func() { _ = errors.Join(file.Close(), os.Remove(file.Name())) }() // a leftover only wastes space
	stack := &eventStack{file: file, offsets: []int64{0}}
	newestFirst := slices.Clone(p.Segments)
	slices.Reverse(newestFirst)
	return readSegments(ctx, storage, newestFirst, func(i int) Visitor {
		return Visitor{
			Lease: lease, Revision: p.filterSegment(len(newestFirst)-1-i, stack.push),
			End: func() error { return stack.drain(each) },
		}
	})
}

// eventStack reverses a segment, which can be decoded only forward. A merged one can unpack to gigabytes, so all chunks
// except the last wait in a file, compressed.
type eventStack struct {
	file *os.File
	// offsets are where each chunk begins in the file, and where the next one will.
	offsets       []int64
	chunk, packed []byte
}

func (s *eventStack) push(r Revision) error {
	if len(s.chunk) >= chunkBytes {
		datadir.NoteProgress()
		//nolint:staticcheck // S2 is deprecated, but Snappy needs up to 24 times the disk for a value that is rewritten
		s.packed = s2.Encode(s.packed[:cap(s.packed)], s.chunk)
		end := s.offsets[len(s.offsets)-1]
		if _, err := s.file.WriteAt(s.packed, end); err != nil {
			return err
		}
		s.offsets, s.chunk = append(s.offsets, end+int64(len(s.packed))), s.chunk[:0]
	}
	for n, e := range r.Events {
		s.chunk = e.appendTo(binary.AppendVarint(binary.AppendVarint(s.chunk, r.Number), int64(n)))
	}
	return nil
}

func (s *eventStack) drain(each func([]loggedEvent) error) error {
	var events []loggedEvent
	for n := len(s.offsets) - 1; ; n-- {
		events = events[:0]
		for f := (fields{rest: s.chunk}); len(f.rest) > 0; {
			events = append(events, loggedEvent{revision: f.readVarint(), number: int(f.readVarint()), Event: f.readEvent()})
		}
		if err := each(events); err != nil || n == 0 {
			s.offsets, s.chunk = s.offsets[:1], s.chunk[:0]
			return err
		}
		s.packed = s.packed[:s.offsets[n]-s.offsets[n-1]]
		_, err := s.file.ReadAt(s.packed, s.offsets[n-1])
		if err == nil {
			s.chunk, err = s2.Decode(s.chunk, s.packed)
		}
		if err != nil {
			return err
		}
	}
}

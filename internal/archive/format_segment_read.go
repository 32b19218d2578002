package archive

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"

	"github.com/quorate/quorate/internal/archive/store"
)

// maxSegment limits the memory used to read a segment. Real segments are much smaller.
const maxSegment = 1 << 30

// Visitor receives the contents of a segment in order. Records that it has no function for are skipped.
type Visitor struct {
	Revision func(Revision) error
	Lease    func(id, seconds int64)
	Hash     func(Hash)
	Times    func([]Stretch)
	End      func() error
	// salt gets nil for a segment without a salt.
	salt func(frame []byte)
}

// ReadSegment verifies a segment's checksum, and passes its records to the visitor. If the records contradict the
// segment's name, the visitor receives only those before the mismatch.
func ReadSegment(ctx context.Context, storage store.Store, s Segment, v Visitor) error {
	return readSegments(ctx, storage, []Segment{s}, func(int) Visitor { return v })
}

// fetchSegment downloads a segment into memory, and verifies its checksum.
func fetchSegment(ctx context.Context, storage store.Store, s Segment) ([]byte, error) {
	name := s.Name()
	object, err := openObject(ctx, storage, name)
	if err != nil {
		return nil, classifyDamage(name, err)
	}
	var b bytes.Buffer
	b.Grow(int(min(s.Size, maxSegment)) + bytes.MinRead) // avoids repeated reallocation
	_, err = b.ReadFrom(io.LimitReader(object, maxSegment))
	if err = errors.Join(err, object.Close()); err != nil {
		return nil, classifyDamage(name, fmt.Errorf("read %s: %w", name, err))
	}
	if sum := sumOf(b.Bytes()); sum != s.Sum {
		return nil, &Damaged{Object: name, Err: fmt.Errorf("%w: its checksum is %s", store.ErrUnreadable, sum)}
	}
	return b.Bytes(), nil
}

func visitSegment(zip *zstd.Decoder, content []byte, s Segment, v Visitor) error {
	if err := decodeSegment(zip, content, s, v); err != nil {
		return fmt.Errorf("%s: %w", s.Name(), err)
	}
	if v.End != nil {
		return v.End()
	}
	return nil
}

// newDecoder returns a decoder for any number of segments. Creating one costs more than decoding a small segment.
func newDecoder() *zstd.Decoder {
	zip, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxSegment)) // both are valid
	return zip
}

func decodeSegment(zip *zstd.Decoder, content []byte, s Segment, v Visitor) error {
	if v.Times != nil {
		unsure, err := timesOf(content, s)
		if err != nil {
			return err
		}
		v.Times(unsure)
	}
	if v.salt != nil {
		v.salt(saltFrameOf(content))
	}
	if err := zip.Reset(bytes.NewReader(content)); err != nil {
		return fmt.Errorf("it is not a segment: %w", err)
	}
	d := segmentDecoder{in: bufio.NewReader(zip), segment: s, visitor: v}
	magic := make([]byte, len(segmentMagic))
	if _, err := io.ReadFull(d.in, magic); err != nil || string(magic) != segmentMagic {
		return errors.New("it is not a segment, or a newer release wrote it")
	}
	for !d.ended {
		if err := d.decodeRecord(); err != nil {
			return err
		}
	}
	if _, err := d.in.ReadByte(); !errors.Is(err, io.EOF) {
		return errors.New("it has data after its end marker")
	}
	return nil
}

type segmentDecoder struct {
	in        *bufio.Reader
	segment   Segment
	visitor   Visitor
	revisions int64
	ended     bool
}

func (d *segmentDecoder) decodeRecord() error {
	kind, err := d.in.ReadByte()
	if err != nil {
		return fmt.Errorf("it is truncated: %w", err)
	}
	length, err := binary.ReadUvarint(d.in)
	if err != nil || length > maxSegment {
		return errors.New("a record has no length")
	}
	b, err := readBytes(d.in, int64(length))
	if err != nil {
		return fmt.Errorf("it ends after %d of the %d bytes of a record: %w", len(b), length, err)
	}
	f := fields{rest: b}
	switch kind {
	case recordLease:
		id, seconds := f.readVarint(), f.readVarint()
		if d.visitor.Lease != nil && f.err == nil {
			d.visitor.Lease(id, seconds)
		}
	case recordHash:
		h := Hash{Revision: f.readVarint(), Compacted: f.readVarint(), Sum: uint32(f.readUvarint())}
		if d.visitor.Hash != nil && f.err == nil {
			d.visitor.Hash(h)
		}
	case recordRevision:
		return d.decodeRevision(&f)
	case recordEnd:
		d.ended = true
		if n := f.readVarint(); n != d.revisions || d.revisions != d.segment.Last-d.segment.First+1 {
			return fmt.Errorf("it has %d revisions, but its end marker says %d and its name says %d", d.revisions, n,
				d.segment.Last-d.segment.First+1)
		}
	default:
		return fmt.Errorf("it has a record of the unknown kind %q: a newer release wrote it", kind)
	}
	return f.err
}

// readBytes reads exactly length bytes. A large buffer grows as data arrives, so that a corrupt length cannot cause a
// huge allocation.
func readBytes(from io.Reader, length int64) ([]byte, error) {
	if length <= 1<<16 {
		b := make([]byte, length)
		n, err := io.ReadFull(from, b)
		return b[:n], err
	}
	var b bytes.Buffer
	_, err := io.CopyN(&b, from, length)
	return b.Bytes(), err
}

func (d *segmentDecoder) decodeRevision(f *fields) error {
	r := Revision{Number: f.readVarint(), Time: f.readTime()}
	for len(f.rest) > 0 && f.err == nil {
		r.Events = append(r.Events, f.readEvent())
	}
	if want := d.segment.First + d.revisions; f.err == nil && r.Number != want {
		return fmt.Errorf("found revision %d, expected revision %d", r.Number, want)
	}
	d.revisions++
	if f.err != nil || d.visitor.Revision == nil {
		return f.err
	}
	return d.visitor.Revision(r)
}

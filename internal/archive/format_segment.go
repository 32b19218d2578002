package archive

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/quorate/quorate/internal/archive/logname"
)

// Revision is one etcd revision: all changes of a single write.
type Revision struct {
	Number int64
	// Time and After bound when the revision was written: after After, and no later than Time. They are zero if unknown.
	// etcd itself records no times.
	Time, After time.Time
	Events      []Event
}

// Event is the change of one key.
type Event struct {
	Deleted bool
	// Record is the key and its value, encoded as in etcd's database. For a deletion it contains only the key.
	Record []byte
}

func (e Event) appendTo(b []byte) []byte {
	deleted := byte(0)
	if e.Deleted {
		deleted = 1
	}
	return append(binary.AppendUvarint(append(b, deleted), uint64(len(e.Record))), e.Record...)
}

// Hash is the data hash that a majority of the members reported at compaction. It covers the remaining records below
// Compacted, and all records from there to Revision.
type Hash struct {
	Revision, Compacted int64
	Sum                 uint32
}

// Segment is a part of the log: consecutive, complete revisions.
type Segment = logname.Segment

// A segment is a frame with write times, one with a salt, and a zstd stream. The stream holds segmentMagic and then
// records, each with a kind, a payload length and the payload. Numbers are varints, as in encoding/binary.
const (
	segmentMagic = "quorate log 1\n"

	// recordLease holds the ID of a lease and its granted TTL in seconds. It precedes the first revision that uses the
	// lease, and is repeated in each segment. The TTL is 0 if it was not known, and a later record may then have it.
	recordLease = 'L'
	// recordRevision holds the revision, its time in milliseconds, and its events. Each event is a deletion flag (1 or 0),
	// the length of the record, and the record.
	recordRevision = 'R'
	// recordHash has the three fields of Hash.
	recordHash = 'H'
	// recordEnd has the number of revisions. Nothing follows it.
	recordEnd = 'E'
)

// SegmentWriter builds a segment in memory.
type SegmentWriter struct {
	segment   Segment
	content   bytes.Buffer
	zip       *zstd.Encoder
	raw       int // bytes before compression
	revisions int
	leases    map[int64]bool
	// unsure are the revisions whose write times are inexact.
	unsure []Stretch
	salt   []byte // the whole frame
}

// encoders are reused, because a new one allocates megabytes.
var encoders = sync.Pool{New: func() any {
	zip, _ := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(1<<20)) // both are valid
	return zip
}}

// NewSegmentWriter begins a segment.
func NewSegmentWriter() (*SegmentWriter, error) {
	w := &SegmentWriter{leases: map[int64]bool{}, zip: encoders.Get().(*zstd.Encoder), salt: newSaltFrame()}
	w.zip.Reset(&w.content)
	return w, w.write([]byte(segmentMagic))
}

// Size returns the number of bytes so far, before compression.
func (w *SegmentWriter) Size() int { return w.raw }

func (w *SegmentWriter) write(b []byte) error {
	w.raw += len(b)
	if _, err := w.zip.Write(b); err != nil {
		return fmt.Errorf("compress a segment: %w", err)
	}
	return nil
}

func (w *SegmentWriter) writeRecord(kind byte, payload []byte) error {
	head := binary.AppendUvarint([]byte{kind}, uint64(len(payload)))
	if err := w.write(head); err != nil {
		return err
	}
	return w.write(payload)
}

// AddLease records a lease before its first use in each segment, because a later full copy may lack it.
func (w *SegmentWriter) AddLease(id, seconds int64) error {
	if w.leases[id] {
		return nil
	}
	w.leases[id] = seconds > 0 // an unknown TTL may be recorded later
	return w.writeRecord(recordLease, binary.AppendVarint(binary.AppendVarint(nil, id), seconds))
}

// AddHash records the hash of a compaction.
func (w *SegmentWriter) AddHash(h Hash) error {
	b := binary.AppendVarint(binary.AppendVarint(nil, h.Revision), h.Compacted)
	return w.writeRecord(recordHash, binary.AppendUvarint(b, uint64(h.Sum)))
}

// AddRevision records a revision, which must follow the previous one.
func (w *SegmentWriter) AddRevision(r Revision) error {
	if w.revisions > 0 && r.Number != w.segment.Last+1 {
		return fmt.Errorf("revision %d does not follow revision %d", r.Number, w.segment.Last)
	}
	b := binary.AppendVarint(binary.AppendVarint(nil, r.Number), r.Time.UnixMilli())
	for _, e := range r.Events {
		b = e.appendTo(b)
	}
	if w.revisions == 0 {
		w.segment.First, w.segment.From = r.Number, r.Time
	}
	w.segment.Last, w.segment.Until = r.Number, r.Time
	w.unsure = appendIfInexact(w.unsure, r)
	w.revisions++
	return w.writeRecord(recordRevision, b)
}

// Seal closes the segment. Its content becomes the content of the object.
func (w *SegmentWriter) Seal() (Segment, []byte, error) {
	if err := w.writeRecord(recordEnd, binary.AppendVarint(nil, int64(w.revisions))); err != nil {
		return Segment{}, nil, err
	}
	if err := w.zip.Close(); err != nil {
		return Segment{}, nil, fmt.Errorf("compress a segment: %w", err)
	}
	w.zip.Reset(nil)
	encoders.Put(w.zip)
	w.zip = nil
	content, err := timesFrame(w.unsure)
	if err != nil {
		return Segment{}, nil, err
	}
	content = slices.Insert(w.content.Bytes(), 0, append(content, w.salt...)...)
	w.segment.Sum = sumOf(content)
	return w.segment, content, nil
}

// sumOf is half of a SHA-256, in hexadecimal digits.
func sumOf(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:sha256.Size/2])
}

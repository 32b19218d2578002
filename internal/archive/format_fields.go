package archive

import (
	"encoding/binary"
	"errors"
	"time"
)

var errTorn = errors.New("a record is truncated")

// fields decodes the fields of a record. After an error, all reads return zero.
type fields struct {
	rest []byte
	err  error
}

func (f *fields) readVarint() int64 {
	n, used := binary.Varint(f.rest)
	f.skipBytes(used)
	return n
}

func (f *fields) readUvarint() uint64 {
	n, used := binary.Uvarint(f.rest)
	f.skipBytes(used)
	return n
}

func (f *fields) readTime() time.Time { return time.UnixMilli(f.readVarint()).UTC() }

func (f *fields) readByte() byte {
	if len(f.rest) == 0 {
		f.skipBytes(0)
		return 0
	}
	b := f.rest[0]
	f.skipBytes(1)
	return b
}

func (f *fields) readBytes() []byte {
	n := f.readUvarint()
	if n > uint64(len(f.rest)) {
		f.skipBytes(0)
		return nil
	}
	b := f.rest[:n:n]
	f.rest = f.rest[n:]
	return b
}

func (f *fields) readEvent() Event { return Event{Deleted: f.readByte() == 1, Record: f.readBytes()} }

// skipBytes advances past what was read. A count that is not positive means that nothing was read.
func (f *fields) skipBytes(used int) {
	if used <= 0 {
		f.rest, f.err = nil, errTorn
		return
	}
	f.rest = f.rest[used:]
}

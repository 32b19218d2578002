package archive

import (
	"encoding/binary"
	"errors"
	"time"
)

var errTorn = errors.New("a record is truncated")

// fields takes a record apart. After an error everything is zero.
type fields struct {
	rest []byte
	err  error
}

func (f *fields) number() int64 {
	n, used := binary.Varint(f.rest)
	f.skip(used)
	return n
}

func (f *fields) length() uint64 {
	n, used := binary.Uvarint(f.rest)
	f.skip(used)
	return n
}

func (f *fields) time() time.Time { return time.UnixMilli(f.number()).UTC() }

func (f *fields) byte() byte {
	if len(f.rest) == 0 {
		f.skip(0)
		return 0
	}
	b := f.rest[0]
	f.skip(1)
	return b
}

func (f *fields) bytes() []byte {
	n := f.length()
	if n > uint64(len(f.rest)) {
		f.skip(0)
		return nil
	}
	b := f.rest[:n:n]
	f.rest = f.rest[n:]
	return b
}

func (f *fields) event() Event { return Event{Deleted: f.byte() == 1, Record: f.bytes()} }

// skip advances past what was read. A count that is not positive means that nothing was read.
func (f *fields) skip(used int) {
	if used <= 0 {
		f.rest, f.err = nil, errTorn
		return
	}
	f.rest = f.rest[used:]
}

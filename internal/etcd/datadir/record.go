package datadir

import (
	"encoding/binary"

	"google.golang.org/protobuf/encoding/protowire"
)

// recordID is the key of a record in the bucket "key". The zero value means no record.
type recordID struct {
	main    int64
	sub     uint32
	deleted bool
}

func parseRecordID(b []byte) recordID {
	if len(b) < recordBytes {
		return recordID{}
	}
	return recordID{RevisionOf(b), binary.BigEndian.Uint32(b[recordBytes-4:]), len(b) == tombstoneBytes}
}

func (id recordID) bytes() []byte {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, tombstoneBytes), uint64(id.main))
	b = binary.BigEndian.AppendUint64(append(b, '_'), uint64(id.sub))
	if id.deleted {
		b = append(b, 't')
	}
	return b
}

// keyValue is a record of the bucket "key" (etcd api/mvccpb/kv.proto). Its version is 0 if the key does not exist.
type keyValue struct {
	key, value                        []byte
	created, modified, version, lease int64
}

func parseKeyValue(record []byte) (keyValue, bool) {
	m, ok := parseMessage(record)
	return keyValue{
		key: m.bytes[1], created: int64(m.numbers[2]), modified: int64(m.numbers[3]), version: int64(m.numbers[4]),
		value: m.bytes[5], lease: int64(m.numbers[6]),
	}, ok
}

// message holds the first fields of a protocol buffer by their numbers. Unlike generated code, it copies no value.
type message struct {
	numbers [7]uint64
	bytes   [7][]byte
}

func parseMessage(b []byte) (m message, ok bool) {
	ok = eachField(b, func(field protowire.Number, number uint64, content []byte) {
		if int(field) < len(m.numbers) {
			m.numbers[field], m.bytes[field] = number, content
		}
	})
	return m, ok
}

// eachField reports whether the whole message consists of integers and byte strings.
func eachField(b []byte, each func(field protowire.Number, number uint64, content []byte)) bool {
	for len(b) > 0 {
		field, kind, n := protowire.ConsumeTag(b)
		number, content, size := uint64(0), []byte(nil), -1
		switch {
		case n < 0:
		case kind == protowire.VarintType:
			number, size = protowire.ConsumeVarint(b[n:])
		case kind == protowire.BytesType:
			content, size = protowire.ConsumeBytes(b[n:])
		}
		if size < 0 {
			return false
		}
		each(field, number, content)
		b = b[n+size:]
	}
	return true
}

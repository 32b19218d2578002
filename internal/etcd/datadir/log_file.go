package datadir

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"

	"go.etcd.io/etcd/server/v3/storage/wal"
)

// frameBytes is the size of the length before each record, and what records are aligned to.
const frameBytes = 8

// logRecord is a record of the write-ahead log (etcd server/storage/wal/walpb/record.proto).
type logRecord struct {
	kind int64
	// sum is the checksum of the data of all records up to this one.
	sum  uint32
	data []byte
}

// scanLogFile passes on the records whose checksums match, with the offsets of their data. It reports whether records
// follow an unreadable part. An unreadable end is what a crash leaves. etcd's own reader stops without an error at the
// first zeros (server/storage/wal/decoder.go), which hides both the damage and the entries behind it.
func scanLogFile(file []byte, each func(r logRecord, offset int)) (hole bool) {
	table, zeros := crc32.MakeTable(crc32.Castagnoli), make([]byte, 4096)
	sum, skipped := uint32(0), false
	for at := 0; at+frameBytes <= len(file); {
		r, size := parseFrame(file[at:])
		switch {
		case size == 0 && bytes.HasPrefix(file[at:], zeros):
			size, skipped = len(zeros), true
		case size == 0:
			size, skipped = frameBytes, true
		case r.kind == wal.CrcType || crc32.Update(sum, table, r.data) == r.sum:
			sum, hole = r.sum, hole || skipped
			each(r, cap(file)-cap(r.data))
		default: // its checksum still serves to check the next record
			sum, hole, skipped = r.sum, hole || skipped, true
		}
		at += size
	}
	return hole
}

// parseFrame returns the record with which b begins, and its size with length and padding, or 0 if there is none.
func parseFrame(b []byte) (logRecord, int) {
	word := binary.LittleEndian.Uint64(b)
	length, padding := word&(1<<56-1), word>>56&^0x80
	size := frameBytes + length + padding
	if padding >= frameBytes || size%frameBytes != 0 || size > uint64(len(b)) {
		return logRecord{}, 0
	}
	m, ok := parseMessage(b[frameBytes : frameBytes+length])
	r := logRecord{kind: int64(m.numbers[1]), sum: uint32(m.numbers[2]), data: m.bytes[3]}
	if !ok || r.kind < wal.MetadataType || r.kind > wal.SnapshotType {
		return logRecord{}, 0
	}
	return r, int(size)
}

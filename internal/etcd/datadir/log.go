package datadir

import (
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"

	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/raft/v3/raftpb"
)

// raftLog is what could be read of a write-ahead log. It keeps the places of the entries, but not their data.
type raftLog struct {
	files               []*os.File
	clusterID, memberID uint64
	term, commit        uint64
	// runs are separated by damage, or by a snapshot that the member received.
	runs []run
	// hole reports whether records are missing before the last one.
	hole bool
}

// run is a sequence of consecutive entries.
type run struct {
	// base is the index before the first entry. Its term is known only if a snapshot ends there.
	base, baseTerm uint64
	entries        []entryPlace
}

type entryPlace struct {
	term                    uint64
	file, offset, size, sum uint32
}

func (r run) last() uint64 { return r.base + uint64(len(r.entries)) }

func (r run) covers(index uint64) bool { return r.base <= index && index <= r.last() }

func (r run) termAt(index uint64) uint64 {
	if index == r.base {
		return r.baseTerm
	}
	return r.entries[index-r.base-1].term
}

// read reads the log of a data directory, beginning with the file that has the entry from.
func (l *raftLog) read(dir string, from uint64) error {
	paths, err := listFiles(filepath.Join(dir, walDir), ".wal")
	if err != nil {
		return err
	}
	for i, path := range slices.Backward(paths) {
		var sequence, first uint64
		if _, err := fmt.Sscanf(filepath.Base(path), "%x-%x.wal", &sequence, &first); err == nil && first < from {
			paths = paths[i:]
			break
		}
	}
	var content []byte
	for _, path := range paths {
		if content, err = l.open(path, content); err != nil {
			return fmt.Errorf("read its write-ahead log: %w", err)
		}
		if scanLogFile(content, l.add) {
			l.hole = true
		}
	}
	return nil
}

// open reads the next file into the buffer. etcd begins a new file after 64 MB.
func (l *raftLog) open(path string, buffer []byte) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	l.files = append(l.files, file)
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	if size := info.Size(); size > int64(cap(buffer)) {
		buffer = make([]byte, size+size/8) // so that the next file fits too
	}
	_, err = io.ReadFull(file, buffer[:info.Size()])
	return buffer[:info.Size()], err
}

func (l *raftLog) close() {
	for _, file := range l.files {
		_ = file.Close() // it was only read
	}
}

// add takes the fields that it needs from etcdserverpb.Metadata, raftpb.HardState, walpb.Snapshot and raftpb.Entry.
func (l *raftLog) add(r logRecord, offset int) {
	steps.Add(1)
	switch m, _ := parseMessage(r.data); r.kind { // the checksum has matched
	case wal.MetadataType:
		l.memberID, l.clusterID = m.numbers[1], m.numbers[2]
	case wal.StateType:
		l.term, l.commit = m.numbers[1], m.numbers[3]
	case wal.SnapshotType:
		l.addSnapshot(m.numbers[1], m.numbers[2])
	case wal.EntryType:
		l.addEntry(m.numbers[3], entryPlace{
			term: m.numbers[2], file: uint32(len(l.files) - 1), offset: uint32(offset), size: uint32(len(r.data)),
			sum: crc32.ChecksumIEEE(r.data),
		})
	}
}

// addSnapshot begins a run after a snapshot from the leader. The member's own snapshots are of entries that it has.
func (l *raftLog) addSnapshot(index, term uint64) {
	if r := l.lastRun(); len(l.runs) == 0 || index > r.last() || (index > r.base && r.termAt(index) != term) {
		l.runs = append(l.runs, run{base: index, baseTerm: term})
	}
}

// addEntry replaces the entries from this index on, as a new leader does.
func (l *raftLog) addEntry(index uint64, place entryPlace) {
	for len(l.runs) > 0 && l.lastRun().base >= index {
		l.runs = l.runs[:len(l.runs)-1]
	}
	if len(l.runs) == 0 || l.lastRun().last() < index-1 {
		// The oldest file may begin with the member's own snapshot of an entry in a purged file.
		l.hole = l.hole || len(l.lastRun().entries) > 0
		l.runs = append(l.runs, run{base: index - 1})
	}
	r := &l.runs[len(l.runs)-1]
	r.entries = append(r.entries[:index-1-r.base], place)
}

func (l *raftLog) lastRun() run {
	if len(l.runs) == 0 {
		return run{}
	}
	return l.runs[len(l.runs)-1]
}

// entry reads an entry again.
func (l *raftLog) entry(place entryPlace) (raftpb.EntryType, []byte, error) {
	steps.Add(1)
	b, file := make([]byte, place.size), l.files[place.file]
	if _, err := file.ReadAt(b, int64(place.offset)); err != nil {
		return 0, nil, fmt.Errorf("read its write-ahead log: %w", err)
	}
	if crc32.ChecksumIEEE(b) != place.sum {
		return 0, nil, fmt.Errorf("%s changed while it was read", file.Name())
	}
	m, _ := parseMessage(b) // as in add
	return raftpb.EntryType(m.numbers[1]), m.bytes[4], nil
}

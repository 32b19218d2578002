package archive

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
)

func TestReadBackward_LargeSegments(t *testing.T) {
	t.Parallel()
	const size, perSegment = 1 << 20, 20
	record := func(n int64) []byte { return bytes.Repeat([]byte{byte(n)}, size) }
	storage, path := memoryStore{}, Path{Revision: 2 * perSegment}
	for i := range int64(2) {
		var revisions []Revision
		for n := i*perSegment + 1; n <= (i+1)*perSegment; n++ {
			revisions = append(revisions, Revision{Number: n, Events: []Event{{Record: record(n)}, {Deleted: true}}})
		}
		s, content := sealed(t, revisions)
		storage[s.Name()], path.Segments = content, append(path.Segments, s)
	}
	next := 2*path.Revision + 1
	err := path.readBackward(t.Context(), storage, t.TempDir(), nil, func(events []loggedEvent) error {
		if len(events)/2*size > chunkBytes+size {
			t.Errorf("%d events are in memory", len(events))
		}
		for _, e := range slices.Backward(events) {
			if 2*e.revision+int64(e.number) != next || e.Deleted != (e.number == 1) || !e.Deleted && !bytes.Equal(e.Record, record(e.revision)) {
				t.Fatalf("event %d of revision %d is changed or out of order", e.number, e.revision)
			}
			next--
		}
		return nil
	})
	if err != nil || next != 1 {
		t.Errorf("%d events are missing (%v)", next-1, err)
	}
}

// A merged segment with such writes unpacks to gigabytes, which the node's disk may not have.
func TestEventStack_RewrittenValueTakesLittleDisk(t *testing.T) {
	t.Parallel()
	file, err := os.CreateTemp(t.TempDir(), "events-")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }() // it is deleted next
	stack, record := &eventStack{file: file, offsets: []int64{0}}, make([]byte, 4<<10)
	_, _ = rand.NewChaCha8([32]byte{}).Read(record) // it never fails
	for n := int64(1); len(stack.offsets) == 1; n++ {
		binary.PutVarint(record, n)
		if err := stack.push(Revision{Number: n, Events: []Event{{Record: record}}}); err != nil {
			t.Fatal(err)
		}
	}
	if size := stack.offsets[1]; size > chunkBytes/100 {
		t.Errorf("a chunk of %d bytes takes %d in the file, want at most 1%%", chunkBytes, size)
	}
}

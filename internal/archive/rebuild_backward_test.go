package archive

import (
	"bytes"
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

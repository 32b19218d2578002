package archive

import (
	"errors"
	"io/fs"
	"testing"
)

func TestReadAhead_Order(t *testing.T) {
	t.Parallel()
	storage, segments := memoryStore{}, []Segment(nil)
	for i := range int64(20) {
		s := Segment{First: i + 1, Last: i + 1, Sum: sumOf([]byte{byte(i)})}
		segments = append(segments, s)
		storage[s.Name()] = []byte{byte(i)}
	}
	delete(storage, segments[7].Name())
	storage[segments[9].Name()] = []byte("other content")
	early, stop := readAhead(t.Context(), storage, segments)
	defer stop()
	for i, s := range segments {
		content, err := early.next(t.Context())
		d, damaged := errors.AsType[*Damaged](err)
		switch i {
		case 7:
			if !damaged || d.Object != s.Name() || !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("a segment that is gone gives the error %v", err)
			}
		case 9:
			if !damaged || d.Object != s.Name() {
				t.Errorf("a segment that was changed gives the error %v", err)
			}
		default:
			if err != nil || len(content) != 1 || int(content[0]) != i {
				t.Errorf("segment %d has the content %q (%v)", i, content, err)
			}
		}
	}
}

func TestReadAhead_BrokenConnection(t *testing.T) {
	t.Parallel()
	away, s := errors.New("no route to the store"), Segment{First: 1, Last: 1}
	early, stop := readAhead(t.Context(), cutOff{memoryStore{s.Name(): make([]byte, 200)}, away}, []Segment{s})
	defer stop()
	if _, err := early.next(t.Context()); !errors.Is(err, away) || IsDamaged(err) {
		t.Errorf("got error %v, want the store's error", err)
	}
}

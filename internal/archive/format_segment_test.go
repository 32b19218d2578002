package archive

import (
	"bytes"
	"encoding/binary"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/quorate/quorate/internal/archive/logname"
)

// drawRevisions returns consecutive revisions with random content.
func drawRevisions(t *rapid.T) []Revision {
	first := rapid.Int64Range(2, 1<<40).Draw(t, "first")
	at := time.UnixMilli(rapid.Int64Range(0, 1<<42).Draw(t, "time")).UTC()
	revisions := make([]Revision, rapid.IntRange(1, 20).Draw(t, "revisions"))
	for i := range revisions {
		revisions[i] = Revision{Number: first + int64(i), Time: at.Add(time.Duration(i) * time.Second)}
		for range rapid.IntRange(1, 4).Draw(t, "events") {
			revisions[i].Events = append(revisions[i].Events, Event{
				Deleted: rapid.Bool().Draw(t, "deleted"), Record: rapid.SliceOfN(rapid.Byte(), 1, 300).Draw(t, "record"),
			})
		}
	}
	return revisions
}

func sealed(t interface{ Fatal(args ...any) }, revisions []Revision) (Segment, []byte) {
	w, err := NewSegmentWriter()
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range revisions {
		if err := w.AddRevision(r); err != nil {
			t.Fatal(err)
		}
	}
	s, content, err := w.Seal()
	if err != nil {
		t.Fatal(err)
	}
	return s, content
}

func TestSegment_RoundTrip(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		want := drawRevisions(t)
		s, content := sealed(t, want)
		if again, ok := logname.ParseSegment(s.Name()); !ok || again != s {
			t.Fatalf("the name %s is read as %+v, want %+v", s.Name(), again, s)
		}
		var got []Revision
		if err := decodeSegment(newDecoder(), content, s, Visitor{Revision: func(r Revision) error {
			got = append(got, r)
			return nil
		}}); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatal(diff)
		}
	})
}

func TestReadSegment_Damaged(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s, content := sealed(t, drawRevisions(t))
		damaged := bytes.Clone(content)
		at := rapid.IntRange(0, len(content)-1).Draw(t, "at")
		if rapid.Bool().Draw(t, "cut") {
			damaged = damaged[:at]
		} else {
			damaged[at] ^= 1 << rapid.IntRange(0, 7).Draw(t, "bit")
		}
		storage := memoryStore{s.Name(): damaged}
		if err := ReadSegment(t.Context(), storage, s, Visitor{}); err == nil {
			t.Fatal("a damaged segment was read without an error")
		}
	})
}

func TestSegmentWriter_RejectsGap(t *testing.T) {
	t.Parallel()
	w, err := NewSegmentWriter()
	if err != nil {
		t.Fatal(err)
	}
	if err := w.AddRevision(Revision{Number: 5}); err != nil {
		t.Fatal(err)
	}
	if err := w.AddRevision(Revision{Number: 7}); err == nil {
		t.Error("revision 7 was accepted after revision 5")
	}
}

func FuzzDecodeSegment(f *testing.F) {
	s, content := sealed(f, []Revision{{Number: 2, Events: []Event{{Record: []byte("x")}}}})
	f.Add(content)
	f.Fuzz(func(t *testing.T, content []byte) {
		revisions := 0
		err := decodeSegment(newDecoder(), content, s, Visitor{Revision: func(Revision) error {
			revisions++
			return nil
		}})
		if err == nil && revisions != 1 {
			t.Errorf("%d revisions came out of a segment of 1", revisions)
		}
	})
}

// A checksum covers neither the object's name nor what a newer release means.
func TestReadSegment_WrongDespiteChecksum(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*SegmentWriter) error{
		"expected revision 4":       func(w *SegmentWriter) error { w.segment.First, w.segment.Last = 4, 4; return nil },
		"its name says 2":           func(w *SegmentWriter) error { w.segment.Last++; return nil },
		"a newer release wrote it":  func(w *SegmentWriter) error { return w.writeRecord('?', nil) },
		"data after its end marker": func(w *SegmentWriter) error { return w.writeRecord(recordEnd, binary.AppendVarint(nil, 1)) },
	} {
		w, err := NewSegmentWriter()
		if err != nil {
			t.Fatal(err)
		}
		added := errors.Join(w.AddRevision(Revision{Number: 5, After: day(1), Time: day(1)}), change(w))
		s, content, err := w.Seal()
		if err := errors.Join(added, err); err != nil {
			t.Fatal(err)
		}
		err = ReadSegment(t.Context(), memoryStore{s.Name(): content}, s, Visitor{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

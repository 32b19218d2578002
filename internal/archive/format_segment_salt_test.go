package archive

import (
	"bytes"
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/quorate/quorate/internal/archive/store"
)

func pin(number int64) []Revision {
	return []Revision{{Number: number, Time: day(1), Events: []Event{{Record: []byte("1234")}}}}
}

func TestSegmentSalt_StoredFormat(t *testing.T) {
	t.Parallel()
	stored, content := sealed(t, pin(2))
	if guessed, _ := sealed(t, pin(2)); guessed.Name() == stored.Name() {
		t.Errorf("a right guess gives the name %s again", stored.Name())
	}
	// Never change this: earlier releases need the times first, and skip the second frame.
	const frames = "\x51\x2a\x4d\x18\x04\x00\x00\x00null" + "\x52\x2a\x4d\x18\x10\x00\x00\x00"
	if !bytes.HasPrefix(content, []byte(frames)) || !IsCompressed(content[len(frames)+saltBytes:][:4]) {
		t.Errorf("the segment is %q", content)
	}
}

func TestSegmentSalt_RepeatedMergeStoresNothingTwice(t *testing.T) {
	t.Parallel()
	for name, salted := range map[string][]bool{
		"new segments": {true, true}, "former segments": {false, false}, "both": {false, true},
	} {
		t.Run(name, func(t *testing.T) {
			parts := memoryStore{}
			for i, hasSalt := range salted {
				s, content := sealed(t, pin(int64(i+2)))
				if !hasSalt {
					content = bytes.Replace(content, saltFrameOf(content), nil, 1)
					s.Sum = sumOf(content)
				}
				parts[s.Name()] = content
			}
			all := memoryStore{}
			for range 2 {
				storage := lockedStore{maps.Clone(parts)}
				if _, err := MergeSegments(t.Context(), storage, day(2)); !errors.Is(err, store.ErrKept) {
					t.Fatal(err)
				}
				maps.Copy(all, storage.memoryStore)
			}
			maps.DeleteFunc(all, func(name string, _ []byte) bool { return parts[name] != nil })
			merged := slices.Collect(maps.Values(all))
			if len(merged) != 1 || (saltFrameOf(merged[0]) != nil) != slices.Contains(salted, true) {
				t.Errorf("two merges have stored %q", all)
			}
		})
	}
}

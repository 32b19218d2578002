package state

import (
	"maps"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func TestBackoff_Format(t *testing.T) {
	at := time.Date(2026, 12, 28, 9, 30, 0, 0, time.UTC)
	released := map[string]string{
		"quorate.dev/slow-restart":            "2026-12-28T09:30:00Z uid-1",
		"quorate.dev/defragmentation-restart": "2026-12-28T09:30:00Z",
	}
	for key, want := range map[string]Backoff{
		metadata.AnnotationSlowRestart:            {At: at, Count: 1, Target: "uid-1"},
		metadata.AnnotationDefragmentationRestart: {At: at, Count: 1},
	} {
		if got := ParseBackoff(nil, key); got != (Backoff{}) {
			t.Errorf("without %s, the record is %v", key, got)
		}
		if got := ParseBackoff(released, key); got != want {
			t.Errorf("%s of 3eb0b206 is read as %v, want %v", key, got, want)
		}
		want.Count = 3
		written := WithBackoff(nil, key, want)
		if !maps.Equal(written, map[string]string{key: released[key], key + "-count": "3"}) || ParseBackoff(written, key) != want {
			t.Errorf("%v is written as %v, and read as %v", want, written, ParseBackoff(written, key))
		}
	}
}

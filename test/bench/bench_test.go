package main

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
)

func TestLock_OneBenchmarkAtATime(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "bin")
	unlock, err := lock(dir)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := lock(dir); err == nil || !strings.Contains(err.Error(), "another benchmark is running") {
		t.Errorf("a second benchmark: got error %v, want it to mention the first", err)
	}
	unlock()
	unlock, err = lock(dir)
	if err != nil {
		t.Fatalf("after the first has ended: %v", err)
	}
	unlock()
}

var errNotYet = errors.New("not yet")

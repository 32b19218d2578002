package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
)

func TestSnapshot_OpensEachOlderObjectOnce(t *testing.T) {
	inWorld(t, 0, false, true, func(w *world) {
		w.kill("archiver")
		var older []string
		var begin int
		for range 5 {
			time.Sleep(time.Hour)
			w.write()
			older, begin = slices.Collect(maps.Keys(w.ledger.objects)), len(w.trace)
			w.start("snapshot", func(ctx context.Context, storage store.Store, work string) error {
				_, err := w.keeper(work).runSnapshot(ctx, storage, snapshotRequest{connect: w.etcd.connect, schedule: true})
				return err
			})
			for w.isRunning("snapshot") {
				w.settle(1)
			}
		}
		opened := map[string]int{}
		for _, line := range w.trace[begin:] {
			if _, name, is := strings.Cut(line, "snapshot: open "); is {
				opened[name]++
			}
		}
		previous := fmt.Sprintf("/log/%016d-", w.etcd.revision()-1)
		for name, count := range opened {
			if strings.Contains(name, previous) {
				count-- // it is also compared with the new copy, to detect a rollback
			}
			if count > 1 && (slices.Contains(older, name) || strings.HasSuffix(name, ".json")) {
				w.fail("%s is opened %d times", name, count)
			}
		}
		if copies := slices.DeleteFunc(older, func(name string) bool { return !strings.Contains(name, "/full/") || opened[name] == 0 }); len(copies) != 5 {
			w.fail("the keys of %d older copies are checked, want 5", len(copies))
		}
	})
}

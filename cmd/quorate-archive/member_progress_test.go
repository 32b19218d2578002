package main

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

func TestRestore_EndsOnlyIfTheStorageHangs(t *testing.T) {
	for delay, hangs := range map[time.Duration]bool{time.Minute: false, 6 * time.Minute: true} {
		inWorld(t, 0, false, false, func(w *world) {
			for range 8 {
				w.write()
				w.settle(2)
			}
			w.kill("archiver")
			ended, began := make(chan error, 1), time.Now()
			w.start("restore", func(ctx context.Context, storage store.Store, work string) error {
				_, err := new(fillOptions).fillFrom(ctx, storage, work, work, 0)
				ended <- err
				return nil
			})
			for w.serve(func(call) bool { return true }) {
				time.Sleep(delay)
			}
			synctest.Wait()
			switch err := <-ended; {
			case hangs && (!salvage.Refused(err) || !strings.Contains(err.Error(), "no progress")):
				w.fail("a storage that hangs gives %v, want a refusal", err)
			case !hangs && (err != nil || time.Since(began) < 10*time.Minute):
				w.fail("a slow storage gives %v after %s, want a long restore", err, time.Since(began))
			}
		})
	}
}

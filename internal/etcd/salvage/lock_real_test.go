//go:build integration

package salvage_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/test/scope"
)

func TestLock_EtcdServesOnlyAfterRelease(t *testing.T) {
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			w := newWorld(t, minor)
			w.start("a")
			keys := w.write("a", 1)
			w.Kill("a")
			job := w.job("a")
			briefly := func(d time.Duration) context.Context {
				ctx, cancel := context.WithTimeout(t.Context(), d)
				t.Cleanup(cancel)
				return ctx
			}
			if _, err := salvage.Lock(briefly(100*time.Millisecond), job.Target); !errors.Is(err, context.DeadlineExceeded) {
				t.Fatalf("before the data is complete, the error is %v, want that it waits", err)
			}
			w.salvage(job)
			lock, err := salvage.Lock(w.ctx(), job.Target)
			w.must(err)
			w.startRestored(job)
			if _, err := w.Client("new").Status(briefly(3*time.Second), w.address("new")); err == nil {
				t.Error("etcd responds although its database is locked")
			}
			w.must(lock.Close())
			w.has(keys) // the same process, which has waited
		})
	}
}

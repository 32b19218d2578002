package framework

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestProbe_HangingAttemptsHideNoOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		p := StartProbe(t.Context(), 100*time.Millisecond, func(ctx context.Context) error {
			if time.Since(start) >= 2*time.Second {
				<-ctx.Done()
			}
			return ctx.Err()
		})
		time.Sleep(5*time.Second + time.Millisecond)
		if failures := p.Stop(); len(failures) != 31 || failures.Span() != 3*time.Second {
			t.Errorf("%d attempts failed within %s, want the 31 from 2 s to 5 s", len(failures), failures.Span())
		}
	})
}

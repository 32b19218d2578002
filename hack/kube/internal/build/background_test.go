package build

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestWithBackground_FirstFailureEndsTheRest(t *testing.T) {
	broken := errors.New("broken")
	for name, tt := range map[string]struct {
		foreground, background time.Duration
		want                   error
		after                  time.Duration
	}{
		"the background fails":     {foreground: time.Hour, background: time.Second, want: broken, after: time.Second},
		"the foreground fails":     {foreground: time.Second, background: time.Hour, want: broken, after: time.Second},
		"the background ends last": {foreground: time.Second, background: time.Hour, after: time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				step := func(ctx context.Context, takes time.Duration) error {
					select {
					case <-time.After(takes):
						return tt.want
					case <-ctx.Done():
						return errors.New("signal: killed")
					}
				}
				began := time.Now()
				err := withBackground(t.Context(), func(ctx context.Context, work *background) error {
					work.start(func() error { return step(ctx, tt.background) })
					return step(ctx, tt.foreground)
				})
				if took := time.Since(began); !errors.Is(err, tt.want) || took != tt.after {
					t.Errorf("got the error %v after %s, want %v after %s", err, took, tt.want, tt.after)
				}
			})
		})
	}
}

package cluster

import (
	"context"
	"time"

	"github.com/quorate/quorate/test/framework"
)

// Retry tries something until it succeeds or the time is over.
func Retry(ctx context.Context, limit time.Duration, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return framework.Eventually(ctx, func(ctx context.Context) string {
		if err := try(ctx); err != nil {
			return err.Error()
		}
		return ""
	})
}

// Sleep waits, and reports whether the context is still alive.
func Sleep(ctx context.Context, length time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(length):
	}
	return ctx.Err() == nil
}

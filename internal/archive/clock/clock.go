// Package clock is the source of every date that the archive stores or compares with a stored one. Timeouts and
// intervals do not use it: they run on Go's monotonic timers, which a wrong date does not affect.
package clock

import (
	"context"
	"time"
)

type key struct{}

// With returns a context that uses now as its clock, so that tests can give each program a different one.
func With(ctx context.Context, now func() time.Time) context.Context {
	return context.WithValue(ctx, key{}, now)
}

// Now returns the time of the context's clock, which is the system's by default.
func Now(ctx context.Context) time.Time {
	if now, set := ctx.Value(key{}).(func() time.Time); set {
		return now()
	}
	return time.Now()
}

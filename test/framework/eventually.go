package framework

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/quorate/quorate/test/verdict"
)

const (
	// interval is the time between two checks of Eventually.
	interval = 250 * time.Millisecond
	// slowInterval is for checks that a watch triggers anyway, or that run throughout a test.
	slowInterval = time.Second
)

// Eventually looks until check returns an empty string; anything else says what is still missing. When the context
// ends, the error tells the last of it. An expired deadline is marked as a timeout, for verdict.Fatal.
func Eventually(ctx context.Context, check func(context.Context) string) error {
	return poll(ctx, interval, nil, check)
}

// poll is Eventually with another interval. It also checks after each event, if there is a channel.
func poll(
	ctx context.Context, every time.Duration, events <-chan watch.Event, check func(context.Context) string,
) error {
	start := time.Now()
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	missing := ""
	for {
		now := check(ctx)
		if now == "" {
			return nil
		}
		// A look that the deadline cuts off tells only that.
		if deadline, set := ctx.Deadline(); missing == "" || ctx.Err() == nil && (!set || time.Until(deadline) > interval) {
			missing = now
		}
		select {
		case <-ctx.Done():
			err := fmt.Errorf("after %s still: %s (%w)", time.Since(start).Round(time.Second), missing, ctx.Err())
			if errors.Is(err, context.DeadlineExceeded) {
				return verdict.Timeout(err)
			}
			return err
		case <-ticker.C:
		case _, open := <-events:
			if !open {
				events = nil
			}
		}
	}
}

// PodReady reports whether the kubelet reports the Pod as ready.
func PodReady(p *corev1.Pod) bool {
	for _, c := range p.Status.Conditions {
		if c.Type == corev1.PodReady {
			return c.Status == corev1.ConditionTrue
		}
	}
	return false
}

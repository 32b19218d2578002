package takeover

import (
	"context"
	"errors"
	"testing"
	"time"
)

func TestResolves_WaitsForTheName(t *testing.T) {
	t.Parallel()
	for failures, want := range map[int]bool{0: true, 3: true, 1000: false} {
		lookup := func(context.Context, string) ([]string, error) {
			if failures--; failures >= 0 {
				return nil, errors.New("no such host")
			}
			return []string{"192.0.2.1"}, nil
		}
		if got := resolves(t.Context(), lookup, "canary", time.Second); got != want {
			t.Errorf("got %t, want %t", got, want)
		}
	}
}

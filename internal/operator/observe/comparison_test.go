package observe

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

func TestComparisonRetry_BacksOff(t *testing.T) {
	for running, want := range map[time.Duration]time.Duration{
		time.Second: hashRetry, 10 * time.Minute: 5 * time.Minute, 48 * time.Hour: time.Hour,
	} {
		c := statetest.Formed(3).Member(1, func(m *state.Member) { m.Pod.AwaitsComparison, m.Pod.RunningFor = true, running })
		if got := comparisonRetry(c.Build()); got != want {
			t.Errorf("%s after the start, the retry comes after %s, want %s", running, got, want)
		}
	}
}

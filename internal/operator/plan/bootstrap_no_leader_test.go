package plan_test

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

func TestBootstrap_NoLeaderPointsToTheNetwork(t *testing.T) {
	for running, want := range map[time.Duration]bool{10 * time.Second: false, time.Minute: true} {
		c := statetest.Bootstrap(3).Launch(0, 1, 2).With(func(c *state.Cluster) {
			for i := range c.Members {
				m := &c.Members[i]
				m.Pod.Running, m.Pod.RunningFor, m.Process.Leaderless = true, running, true
			}
		}).Build()
		text := plan.Next(c).Problems.Blockers()[0].Text()
		if strings.Contains(text, "DNS") != want {
			t.Errorf("after %s, it says %q", running, text)
		}
	}
}

package state_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

func TestBackoff_GrowsToADay(t *testing.T) {
	var b state.Backoff
	var hours []int
	for hour := range 100 {
		now, pod := statetest.Now.Add(time.Duration(hour)*time.Hour), fmt.Sprint("pod-", len(hours))
		if b.Allows(now, time.Hour, pod) {
			b, hours = b.Next(now, pod), append(hours, hour)
		}
	}
	if want := []int{0, 1, 5, 21, 45, 69, 93}; !slices.Equal(hours, want) {
		t.Errorf("the attempts are at the hours %v, want %v", hours, want)
	}
}

func TestBackoff_Next(t *testing.T) {
	for name, row := range map[string]struct {
		later        time.Duration
		last, target string
		want         int
	}{
		"a relapse counts":                            {48 * time.Hour, "old", "new", 6},
		"also without a target":                       {48 * time.Hour, "", "", 6},
		"an attempt that had no effect counts once":   {time.Second, "old", "old", 5},
		"three quiet days start the count over again": {72 * time.Hour, "old", "new", 1},
	} {
		b := state.Backoff{At: statetest.Now, Count: 5, Target: row.last}
		if got := b.Next(b.At.Add(row.later), row.target).Count; got != row.want {
			t.Errorf("%s: the count is %d, want %d", name, got, row.want)
		}
	}
}

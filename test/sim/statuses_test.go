package sim

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// recordedRuns is how many generated schedules TestStatuses plays.
const recordedRuns = 60

// TestStatuses writes every status and event of the stored and of some fixed schedules to the directory that
// -sim.statuses names, one file for each schedule.
func TestStatuses(t *testing.T) {
	if *statusesFlag == "" {
		t.Skip("-sim.statuses is not set")
	}
	record := func(name string, run func(*testing.T) *player) {
		t.Run(name, func(t *testing.T) { write(t, filepath.Join(*statusesFlag, name), run(t).statuses.String()) })
	}
	for _, directory := range []string{"mutants", "coverage"} {
		for _, file := range stored(t, directory) {
			record(directory+"-"+filepath.Base(file), func(t *testing.T) *player { return replay(t, readSchedule(t, file)) })
		}
	}
	for seed := uint64(1); seed <= recordedRuns; seed++ {
		record(fmt.Sprintf("seed-%d.txt", seed), func(t *testing.T) *player { return play(t, seed, generate(nil, "")) })
	}
}

// newStatuses is where a world records its statuses; nil without -sim.statuses.
func newStatuses() *strings.Builder {
	if *statusesFlag == "" {
		return nil
	}
	return &strings.Builder{}
}

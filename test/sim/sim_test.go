package sim

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	promises "github.com/quorate/quorate/test/verdict"
)

// How many fixed schedules go test and make sim play, unless SIM_RUNS says otherwise.
const (
	quickRuns = 10
	gateRuns  = 400
)

// TestSchedules plays generated schedules on all CPUs: fixed ones, or new ones for as long as -sim.for says. After
// every action the invariants must hold. When the faults end, the cluster must converge to its spec and stop writing.
func TestSchedules(t *testing.T) {
	if encoded := os.Getenv(jobVariable); encoded != "" {
		serve(t, encoded)
		return
	}
	whole := requestedJob(t)
	results := make([]result, runtime.GOMAXPROCS(0))
	t.Run("workers", func(t *testing.T) {
		for i := range results {
			t.Run(strconv.Itoa(i), func(t *testing.T) {
				t.Parallel()
				results[i] = whole.share(i, len(results)).runIn(t, os.Args[0])
			})
		}
	})
	seen := newTally()
	for _, r := range results {
		seen.add(r.Coverage)
		for _, f := range r.Findings {
			reportFinding(t, f)
		}
	}
	if *gateFlag && seen.Schedules >= gateRuns {
		checkCoverage(t, seen)
	} else if *gateFlag {
		t.Logf("coverage is not checked: that takes %d schedules", gateRuns)
	}
	t.Logf("played %d schedules from seed %d", seen.Schedules, whole.First)
}

// requestedJob is what the flags and SIM_RUNS ask for.
func requestedJob(t *testing.T) job {
	j := job{
		First: cmp.Or(*seedFlag, 1), Count: quickRuns, MaxFindings: 10, Focus: *focusFlag, Reach: *reachFlag,
		Shrink: *shrinkFlag, Themes: strings.FieldsFunc(*themesFlag, func(r rune) bool { return r == ',' }),
	}
	for _, name := range j.Themes {
		if !slices.ContainsFunc(themes(), func(t theme) bool { return t.name == name }) {
			t.Fatalf("there is no theme %q", name)
		}
	}
	if j.Reach != "" {
		j.MaxFindings = 1
	}
	switch runs := os.Getenv("SIM_RUNS"); {
	case *forFlag > 0:
		j.First, j.Count, j.Until = cmp.Or(*seedFlag, rand.Uint64N(1e12)), math.MaxInt32, time.Now().Add(*forFlag)
		t.Logf("searching for %s from seed %d", *forFlag, j.First)
	case runs != "":
		var err error
		if j.Count, err = strconv.Atoi(runs); err != nil || j.Count < 1 {
			t.Fatalf("SIM_RUNS is %q, want a positive number", runs)
		}
	case *gateFlag:
		j.Count = gateRuns
	}
	return j
}

// share is the part of the job for worker i of n.
func (j job) share(i, n int) job {
	j.First, j.Stride, j.Count = j.First+uint64(i), uint64(n), (j.Count-i+n-1)/n
	return j
}

// reportFinding fails the test, and saves the schedule and its trace.
func reportFinding(t *testing.T, f finding) {
	t.Helper()
	name := filepath.Join("bin", "sim", fmt.Sprintf("seed-%d", f.Seed))
	write(t, filepath.Join(moduleRoot(t), name+".txt"), f.Schedule)
	write(t, filepath.Join(moduleRoot(t), name+".log"), f.Report+"\n")
	promises.ReportBroken(t, "%s\n\n%s\nThis schedule is in %s.txt, and its trace in %[3]s.log.", f.summary(), f.Schedule, name)
}

//go:build integration

// Package sequences plays random sequences of what Quorate does against real etcd processes, to find bugs in etcd that
// our actions trigger. See docs/develop/testing.md.
package sequences

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/verdict"
)

var (
	firstSeed  = flag.Int("seed", 1, "the first seed")
	seeds      = flag.Int("seeds", 4, "how many sequences to play")
	workers    = flag.Int("workers", 8, "how many sequences to play at once")
	replay     = flag.String("sequence", "", "play these steps instead of random ones")
	precaution = flag.Bool("precaution", true, "take the operator's precaution against stale voters")
	shrinking  = flag.Bool("shrink", true, "shrink a sequence that fails")
	logs       = flag.String("logs", "", "an existing directory for the members' logs of sequences that fail")
)

func TestMain(m *testing.M) {
	// etcd inherits these, and needs less CPU time with them. The data stays on disk, because on tmpfs each start would
	// pay for the 64 MB that the WAL preallocates.
	for name, value := range map[string]string{"GOMAXPROCS": "1", "GOGC": "off", "GOMEMLIMIT": "64MiB"} {
		must(os.Setenv(name, value))
	}
	m.Run()
}

// If a trigger passes without the precaution, a new etcd release may have made the precaution unnecessary.
func TestTriggers(t *testing.T) {
	t.Parallel()
	// The sequences mostly wait, so they do not count against -parallel.
	var all sync.WaitGroup
	for name, steps := range map[string]string{
		"a member starts late":          "minor:6 count:929 late:3 manage idle large:3 remove:2 kill-twice:0",
		"an upgrade from 3.5":           "minor:5 count:929 create:1 manage idle large:3 add upgrade idle kill-twice:0",
		"the snapshot count falls":      "minor:6 count:929 create:1 manage write:110 large:3 add count:100 roll kill:0",
		"the count falls during a join": "minor:6 count:929 create:1 manage idle write:110 large:3 count:100 recreate-kill:0@joined add",
	} {
		for precaution, want := range map[bool]outcome{false: staleVoters, true: passed} {
			all.Go(func() {
				t.Run(fmt.Sprintf("%s, precaution %t", name, precaution), func(t *testing.T) {
					expect(t, steps, precaution, want)
				})
			})
		}
	}
	all.Wait()
}

// etcd writes the commit of a removal to the WAL only with the next entry, which the product's client adds.
func TestRemove_SurvivorIsKilled(t *testing.T) {
	t.Parallel()
	expect(t, "minor:5 count:100 create:1 manage add remove:1 kill:0", true, passed)
}

func expect(t *testing.T, steps string, precaution bool, want outcome) {
	t.Helper()
	switch r := play(t, etcdtest.Ports(t, portsPerWorld), strings.Fields(steps), precaution); r.outcome {
	case want:
	case timedOut:
		verdict.TimedOut(t, "%s", r)
	default:
		t.Errorf("want %s, got %s", want, r)
	}
}

func TestSequences(t *testing.T) {
	t.Parallel()
	// etcdtest never reuses a port, so each sequence passes its ports on to the next.
	ports := make(chan int, *workers)
	for range *workers {
		ports <- etcdtest.Ports(t, portsPerWorld)
	}
	var all sync.WaitGroup
	results := make([][]result, *seeds)
	for i := range results {
		port, s := <-ports, generate(*firstSeed+i)
		if *replay != "" {
			s = strings.Fields(*replay)
		}
		all.Go(func() {
			defer func() { ports <- port }()
			t.Run(fmt.Sprint("seed ", *firstSeed+i), func(t *testing.T) { judge(t, port, s, &results[i]) })
		})
	}
	all.Wait()
	counts := map[string]int{}
	for _, r := range slices.Concat(results...) {
		counts[fmt.Sprintf("etcd %-12s %-20s", r.minors, r.outcome)]++
	}
	for _, row := range slices.Sorted(maps.Keys(counts)) {
		verdict.Diagnose(t, "%s %4d", row, counts[row])
	}
}

// judge plays a sequence, and a second time after a timeout, which a busy machine can cause.
func judge(t *testing.T, port int, s sequence, results *[]result) {
	r := result{outcome: timedOut}
	for r.outcome == timedOut && len(*results) < 2 {
		r = play(t, port, s, *precaution)
		*results = append(*results, r)
		verdict.Diagnose(t, "%s: %s", t.Name(), r)
	}
	switch r.outcome {
	case passed:
	case staleBefore, knownLimit:
		t.Skip(r.outcome)
	case timedOut:
		verdict.TimedOut(t, "the sequence timed out twice")
	default:
		if s = r.played; *shrinking {
			s = shrink(s, func(shorter sequence) bool { return play(t, port, shorter, *precaution).outcome == r.outcome })
		}
		t.Errorf(`%s. To replay it: make test WHAT=sequences ARGS="-seeds=1 -precaution=%t -sequence='%s'"`, r.outcome, *precaution, s)
	}
}
